using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>Counts the outcomes of requests from gateways to workers.</summary>
internal sealed class RequestTally
{
    private readonly int[] counts = new int[Enum.GetValues<RequestOutcome>().Length];

    /// <summary>
    /// The number of requests that did not reach a worker, because the worker was down or no address was known.
    /// </summary>
    public int UnreachableCount { get; private set; }

    /// <summary>
    /// When the last request failed, counted from the start of the scenario; null if no request failed.
    /// </summary>
    public TimeSpan? LastFailureTime { get; private set; }

    /// <summary>The number of requests with an outcome other than <see cref="RequestOutcome.Served"/>.</summary>
    public int FailedCount => UnreachableCount + counts.Sum() - GetCount(RequestOutcome.Served);

    /// <summary>The number of requests with the given outcome.</summary>
    public int GetCount(RequestOutcome outcome) => counts[(int)outcome];

    /// <summary>Counts a request.</summary>
    /// <param name="outcome">The request's outcome; null if it reached no worker.</param>
    /// <param name="completedAt">When the request completed.</param>
    public void Record(RequestOutcome? outcome, TimeSpan completedAt)
    {
        if (outcome != RequestOutcome.Served)
        {
            LastFailureTime = completedAt;
        }

        if (outcome is { } known)
        {
            counts[(int)known]++;
        }
        else
        {
            UnreachableCount++;
        }
    }
}
