using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Asks several nodes for their status. It asks them all at once, because any of them may hang.</summary>
internal sealed class StatusSurvey(Session session, TimeSpan commandTimeout)
{
    /// <summary>The time for one node's answer. It is longer than a node waits for unresponsive members.</summary>
    public static readonly TimeSpan TimeoutPerNode = TimeSpan.FromSeconds(2);

    /// <summary>What each node is asked.</summary>
    public GetClusterStatusRequest Request { get; init; } = new();

    /// <summary>The longest time that a survey takes.</summary>
    public TimeSpan Timeout => commandTimeout < TimeoutPerNode ? commandTimeout : TimeoutPerNode;

    /// <summary>Returns the first answer that is up to date, or else the best one. Null if no node answers.</summary>
    public async Task<GetClusterStatusResponse?> FindBestAsync(
        IEnumerable<string> addresses, Consistency consistency, CancellationToken cancellationToken)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reads = addresses.Select(address => TryAskAsync(address, consistency, stopSource.Token)).ToArray();
        await foreach (var read in Task.WhenEach(reads))
        {
            if (await read is { } status && StatusRank.IsUpToDate(status))
            {
                await stopSource.CancelAsync();
                return status;
            }
        }

        return StatusRank.ChooseBest(await Task.WhenAll(reads));
    }

    /// <summary>Returns the status of the node at one address.</summary>
    /// <exception cref="PlacementDriverException">The node refused the call, or did not answer in time.</exception>
    public async Task<GetClusterStatusResponse> AskAsync(
        string address, Consistency consistency, CancellationToken cancellationToken)
    {
        var call = new PlacementCallOptions { Consistency = consistency, Timeout = Timeout, AttemptTimeout = Timeout };
        await using var client = session.CreateNodeClient(address);
        return (await client.Admin.GetClusterStatusAsync(Request, call, cancellationToken)).Value;
    }

    private async Task<GetClusterStatusResponse?> TryAskAsync(
        string address, Consistency consistency, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(address, consistency, cancellationToken);
        }
        catch (PlacementDriverException)
        {
            return null;
        }
    }

    /// <summary>The status that an address gave.</summary>
    internal sealed record Answer(string Address, GetClusterStatusResponse Status);
}
