namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>Lists every kind of fault.</summary>
internal static class FaultCatalog
{
    /// <summary>Returns new instances each time, because a fault stores the node that it affects.</summary>
    public static IReadOnlyList<Fault> All =>
    [
        .. typeof(Fault).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Fault)) && !type.IsAbstract)
            .OrderBy(type => type.Name, StringComparer.Ordinal)
            .Select(type => (Fault)Activator.CreateInstance(type)!),
    ];
}
