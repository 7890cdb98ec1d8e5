namespace Vectron.PlacementDriver.Domain.Upgrades;

/// <summary>Marks a persisted member that is written to snapshots only at or above a given feature level.</summary>
/// <param name="level">The lowest feature level at which the member is written.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SinceLevelAttribute(int level) : Attribute
{
    /// <summary>The lowest feature level at which the member is written.</summary>
    public int Level { get; } = level;
}
