using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>Counts the outcomes of requests from gateways to workers.</summary>
internal sealed class RequestTally
{
    private readonly int[] counts = new int[Enum.GetValues<RequestOutcome>().Length];

    /// <summary>Requests that reached no worker, because the worker was down or no address was known.</summary>
    public int Unreachable { get; private set; }

    /// <summary>
    /// When the last request failed, counted from the start of the scenario; null if no request failed.
    /// </summary>
    public TimeSpan? LastFailure { get; private set; }

    /// <summary>The number of requests with an outcome other than <see cref="RequestOutcome.Served"/>.</summary>
    public int Failed => Unreachable + counts.Sum() - Of(RequestOutcome.Served);

    /// <summary>The number of requests with the given outcome.</summary>
    public int Of(RequestOutcome outcome) => counts[(int)outcome];

    /// <summary>Counts a request.</summary>
    /// <param name="outcome">The request's outcome; null if it reached no worker.</param>
    /// <param name="at">When it ended.</param>
    public void Count(RequestOutcome? outcome, TimeSpan at)
    {
        LastFailure = outcome == RequestOutcome.Served ? LastFailure : at;
        if (outcome is { } known)
        {
            counts[(int)known]++;
        }
        else
        {
            Unreachable++;
        }
    }
}
