using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests;

internal static class DeclareDiskLostExtensions
{
    /// <summary>Returns the forced command for a feature level. A level without the guard needs no force.</summary>
    public static DeclareDiskLost ForcedAt(this DeclareDiskLost command, int featureLevel) =>
        featureLevel >= Level12.GuardedDisks ? command with { Force = true } : command;
}
