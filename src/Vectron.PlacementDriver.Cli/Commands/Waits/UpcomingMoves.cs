using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>The moves that the driver has yet to start, and the pauses that hold them back.</summary>
/// <param name="Moves">The planned moves, including paused ones. A shard that is moving has none.</param>
/// <param name="IsTruncated">Whether the driver has listed only the most urgent moves.</param>
/// <param name="Scheduling">The pauses and the freeze.</param>
internal sealed record UpcomingMoves(
    IReadOnlyList<PlannedMove> Moves, bool IsTruncated, GetSchedulingResponse Scheduling)
{
    /// <summary>What is uneven although no balancing move is planned; empty for nothing.</summary>
    public string Imbalance { get; private init; } = "";

    /// <summary>Whether the imbalance stays until an operator acts.</summary>
    public bool ImbalanceNeedsOperator { get; private init; }

    /// <summary>Asks the driver.</summary>
    public static async Task<UpcomingMoves> FetchAsync(Session session, CancellationToken cancellationToken)
    {
        var plan = (await session.Admin.PlanMovesAsync(new() { Whole = true }, null, cancellationToken)).Value;
        List<PlannedMove> moves = [.. plan.Moves];
        if (plan.Partial)
        {
            // A forecast stops early in a large cluster, but a plan of the next moves always finishes.
            var next = await session.Admin.PlanMovesAsync(new PlanMovesRequest(), null, cancellationToken);
            moves.AddRange(next.Value.Moves);
        }

        var scheduling = await session.FetchSchedulingAsync(cancellationToken);
        return new UpcomingMoves(moves, IsTruncated: plan.Total > plan.Moves.Count, scheduling)
        {
            Imbalance = plan.Imbalance,
            ImbalanceNeedsOperator = plan.ImbalanceNeedsOperator,
        };
    }

    /// <summary>Whether such a move is planned, or may be among those that are not listed.</summary>
    public bool MayInclude(Func<PlannedMove, bool> isWanted) => IsTruncated || Moves.Any(isWanted);

    /// <summary>Names the freeze or pause that keeps a kind of move from starting; null if there is none.</summary>
    public string? FindHold(string moveKind)
    {
        if (Scheduling.Freeze is not null)
        {
            return "the cluster is frozen";
        }

        var kind = MoveKinds.GetSchedulingKind(moveKind);
        return Scheduling.Pauses.Any(pause => pause.Kind == kind)
            ? $"{kind} is paused, until you run 'vectron-pd scheduling resume {kind}'"
            : null;
    }
}
