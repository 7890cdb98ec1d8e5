using Vectron.PlacementDriver.Testing.Faults;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A fault that can be injected into a cluster and then healed.</summary>
internal abstract class Fault
{
    /// <summary>The fault's name in reports.</summary>
    public string Name => GetType().Name;

    /// <summary>A description for the test output.</summary>
    public abstract string Description { get; }

    /// <summary>Returns the reason why the fault cannot be injected into this cluster, or null if it can.</summary>
    public virtual string? GetSkipReason(FaultTestCluster cluster) => null;

    /// <summary>Injects the fault.</summary>
    public abstract Task InjectAsync(FaultTestCluster cluster, Random random);

    /// <summary>Heals the fault. The caller restarts any nodes that have exited.</summary>
    public virtual Task HealAsync(FaultTestCluster cluster) => Task.CompletedTask;
}
