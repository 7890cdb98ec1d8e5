namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>Which rules a <see cref="SetCollectionPlacement"/> changes. It leaves the others as they are.</summary>
public sealed record NamedRules(bool ReplicationFactor, bool RequiredCapabilities, bool UseZones, bool AvoidZones)
{
    /// <summary>Takes the named rules from <paramref name="wanted"/>, and the others from the current ones.</summary>
    internal CollectionPlacement Merge(CollectionPlacement wanted, CollectionPlacement current) => new(
        (RequiredCapabilities ? wanted : current).RequiredCapabilities,
        (UseZones ? wanted : current).UseZones,
        (AvoidZones ? wanted : current).AvoidZones);
}
