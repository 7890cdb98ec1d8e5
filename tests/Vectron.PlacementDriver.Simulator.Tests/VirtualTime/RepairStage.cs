using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>A phase of one of the two ways to repair a copy.</summary>
/// <param name="RemovesFirst">Whether the copy is removed first. The phases that add are then the fill-up's.</param>
/// <param name="Phase">The phase of the move.</param>
internal readonly record struct RepairStage(bool RemovesFirst, MovePhase Phase)
{
    public static RepairStage[] All { get; } =
    [
        .. Enum.GetValues<MovePhase>().Select(phase => new RepairStage(RemovesFirst: false, phase)),
        .. Enum.GetValues<MovePhase>().Select(phase => new RepairStage(RemovesFirst: true, phase)),
    ];

    public override string ToString() => $"{(RemovesFirst ? "removal first" : "move")}, {Phase}";
}
