using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Asks several nodes for their status. It asks them all at once, because any of them may hang.</summary>
internal sealed class StatusSurvey(Session session, TimeSpan commandTimeout)
{
    /// <summary>The time for one node's answer. It is longer than a node waits for unresponsive members.</summary>
    public static readonly TimeSpan TimeoutPerNode = TimeSpan.FromSeconds(2);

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

    /// <summary>Returns the local status of every node that answers, in the order of the addresses.</summary>
    public async Task<Answer[]> CollectAsync(IEnumerable<string> addresses, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(addresses.Select(async address =>
        {
            var status = await TryAskAsync(address, Consistency.Local, cancellationToken);
            return status is null ? null : new Answer(address, status);
        }));
        return [.. answers.OfType<Answer>()];
    }

    private async Task<GetClusterStatusResponse?> TryAskAsync(
        string address, Consistency consistency, CancellationToken cancellationToken)
    {
        var call = new PlacementCallOptions { Consistency = consistency, Timeout = Timeout, AttemptTimeout = Timeout };
        await using var client = session.CreateNodeClient(address);
        try
        {
            return (await client.Admin.GetClusterStatusAsync(call, cancellationToken)).Value;
        }
        catch (PlacementDriverException)
        {
            return null;
        }
    }

    /// <summary>The status that an address gave.</summary>
    internal sealed record Answer(string Address, GetClusterStatusResponse Status);
}
