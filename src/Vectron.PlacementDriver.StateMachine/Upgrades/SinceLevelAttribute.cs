namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>Marks a property that is written to snapshots only at or above a given feature level.</summary>
/// <param name="level">The lowest feature level at which the property is written.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SinceLevelAttribute(int level) : Attribute
{
    /// <summary>The lowest feature level at which the property is written.</summary>
    public int Level { get; } = level;
}
