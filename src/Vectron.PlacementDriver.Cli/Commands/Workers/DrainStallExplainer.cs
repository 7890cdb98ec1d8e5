using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Asks the driver why the drain of a worker makes no progress.</summary>
/// <remarks>
/// The explainer is polled repeatedly. A move counts as waiting once two polls have found it in the same phase.
/// </remarks>
internal sealed class DrainStallExplainer(Session session, ulong workerId)
{
    private const int MaxExplainedMoves = 3;

    // The phases in which earlier polls found the worker's moves.
    private readonly HashSet<(ulong ShardId, long SinceUnixMs)> seenPhases = [];

    /// <summary>Remembers the moves' phases. Returns what the waiting moves wait for, or why no move runs.</summary>
    public async Task<IEnumerable<string>> PollAsync(CancellationToken cancellationToken)
    {
        var progress = (await session.Admin.GetProgressAsync(new GetProgressRequest(), null, cancellationToken)).Value;
        var moves = progress.Moves.Where(move => move.SourceWorkerId == workerId).ToArray();
        if (moves.Length == 0)
        {
            return await ExplainMissingMovesAsync(progress, cancellationToken);
        }

        var explanations = new List<string>();
        foreach (var move in moves)
        {
            var isNewPhase = seenPhases.Add((move.ShardId, move.PhaseSinceUnixMs));
            if (!isNewPhase)
            {
                explanations.Add($"shard {move.ShardId} is waiting: {move.WaitsFor}");
            }
        }

        return explanations.Take(MaxExplainedMoves);
    }

    private async Task<IEnumerable<string>> ExplainMissingMovesAsync(
        GetProgressResponse progress, CancellationToken cancellationToken)
    {
        var status = await session.FetchStatusAsync(cancellationToken);
        var findings = status.Health.Findings.Where(finding => finding.WorkerIds.Contains(workerId)).ToArray();
        var problems = findings
            .Where(finding => finding.Degrades)
            .Select(finding => $"{finding.Problem}; {finding.Advice}");

        // An outlook says what the driver is doing about a finding, or why the driver has to wait.
        var outlooks = findings.Select(finding => finding.Outlook).Where(outlook => outlook.Length > 0).ToArray();
        return outlooks.Length > 0 ? problems.Concat(outlooks) : problems.Concat(progress.Sentences);
    }
}
