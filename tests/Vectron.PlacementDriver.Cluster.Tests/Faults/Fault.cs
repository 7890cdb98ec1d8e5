namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A fault that can be injected into a cluster and healed again.</summary>
internal abstract class Fault
{
    /// <summary>The fault's name in reports.</summary>
    public string Name => GetType().Name;

    /// <summary>A description for the test output.</summary>
    public abstract string Sentence { get; }

    /// <summary>Why the fault cannot be injected into this cluster; null if it can.</summary>
    public virtual string? WhyNot(FaultGround ground) => null;

    /// <summary>Injects the fault.</summary>
    public abstract Task StartAsync(FaultGround ground, Random random);

    /// <summary>Heals the fault. The caller restarts any nodes that have exited.</summary>
    public virtual Task HealAsync(FaultGround ground) => Task.CompletedTask;
}
