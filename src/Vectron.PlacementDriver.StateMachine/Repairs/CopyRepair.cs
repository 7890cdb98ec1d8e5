using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>The damaged copy of a shard that a repair is to replace, and what an operator has allowed for it.</summary>
/// <param name="WorkerId">The worker that holds the copy.</param>
public sealed record CopyRepair(ulong WorkerId)
{
    /// <summary>
    /// The shard's epoch when an operator asked for the repair; null if nobody has. A restore voids the request.
    /// </summary>
    public ulong? RequestEpoch { get; init; }

    /// <summary>True if the operator gives up what only this copy holds; otherwise null.</summary>
    public bool? AcceptsLoss { get; init; }

    /// <summary>
    /// True if the operator asks for no repair, and only lets other moves remove the copy; else null.
    /// </summary>
    [SinceLevel(Level14.KeptDisputes)]
    public bool? OnlyAcceptsLoss { get; init; }

    /// <summary>How much of a sample that loss was when the operator accepted it; null for nothing.</summary>
    public int? AcceptedPerMille { get; init; }
}
