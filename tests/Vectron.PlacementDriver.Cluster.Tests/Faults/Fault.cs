using Vectron.PlacementDriver.Testing.Faults;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A fault that can be injected into a cluster and then healed.</summary>
internal abstract class Fault
{
    /// <summary>The fault's name in reports.</summary>
    public string Name => GetType().Name;

    /// <summary>A description for the test output.</summary>
    public abstract string Description { get; }

    /// <summary>Whether half of the clients' calls must have very short deadlines during the fault.</summary>
    public virtual bool NeedsShortDeadlines => false;

    /// <summary>Chooses how long the fault lasts.</summary>
    public virtual TimeSpan ChooseDuration(Random random) => TimeSpan.FromMilliseconds(random.Next(1_000, 4_000));

    /// <summary>Returns the reason why the fault cannot be injected into this cluster, or null if it can.</summary>
    public virtual string? GetSkipReason(FaultTestCluster cluster) => null;

    /// <summary>Injects the fault.</summary>
    public abstract Task InjectAsync(FaultTestCluster cluster, Random random);

    /// <summary>Heals the fault. The caller restarts any nodes that have exited.</summary>
    public virtual Task HealAsync(FaultTestCluster cluster) => Task.CompletedTask;
}
