using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Reads the cluster's status from the nodes on the command line. To a node that is cut off, the healthy majority seems
/// to be down. So if the first node gives no good answer, all nodes are asked.
/// </summary>
/// <param name="session">The session.</param>
/// <param name="timeout">How long a read may take.</param>
/// <param name="skipsHealth">Whether the caller needs neither the counts nor the health, which are costly.</param>
internal sealed class StatusReader(Session session, TimeSpan timeout, bool skipsHealth = false)
{
    private readonly ImmutableArray<string> addresses = GlobalOptions.GetAddresses(session.ParseResult);
    private readonly StatusSurvey survey = new(session, timeout) { Request = new() { SkipHealth = skipsHealth } };

    /// <summary>Whether a read failed because no node could serve it in time.</summary>
    public static bool IsOutage(PlacementDriverException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded;

    /// <summary>Reads the status without waiting for a leader. It may be outdated, or from a removed node.</summary>
    public async Task<GetClusterStatusResponse> ReadLocalAsync(CancellationToken cancellationToken)
    {
        var options = new PlacementCallOptions { Consistency = Consistency.Local, Timeout = timeout };
        var first = (await session.Admin.GetClusterStatusAsync(survey.Request, options, cancellationToken)).Value;
        if (StatusRank.IsUpToDate(first) || addresses.Length == 1)
        {
            return first;
        }

        var best = await survey.FindBestAsync(addresses, Consistency.Local, cancellationToken);
        return StatusRank.ChooseBest(first, best)!;
    }

    /// <summary>Reads the current status, which needs a majority.</summary>
    /// <param name="attemptTimeout">The time for each node; null for the client's default.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<GetClusterStatusResponse> ReadLinearizableAsync(
        TimeSpan? attemptTimeout, CancellationToken cancellationToken)
    {
        var options = new PlacementCallOptions { Timeout = timeout, AttemptTimeout = attemptTimeout };
        var read = session.Admin.GetClusterStatusAsync(survey.Request, options, cancellationToken);
        if (addresses.Length == 1)
        {
            return (await read).Value;
        }

        // The client tries one address after another, so nodes that are cut off can use up the whole timeout.
        var fallback = AskAllIfSlowAsync(read, Consistency.Linearizable, cancellationToken);
        try
        {
            return (await read).Value;
        }
        catch (PlacementDriverException failure) when (IsOutage(failure))
        {
            if (await fallback is { } status)
            {
                return status;
            }

            throw;
        }
    }

    /// <summary>
    /// Asks all nodes if a read fails or is slow, early enough to end within the same timeout. Returns null if the read
    /// succeeds before that, or if no node answers.
    /// </summary>
    public async Task<GetClusterStatusResponse?> AskAllIfSlowAsync(
        Task read, Consistency consistency, CancellationToken cancellationToken)
    {
        var headStart = timeout - survey.Timeout;
        await Task.WhenAny(read, Task.Delay(headStart, cancellationToken));
        if (read.IsCompletedSuccessfully)
        {
            return null;
        }

        return await survey.FindBestAsync(addresses, consistency, cancellationToken);
    }
}
