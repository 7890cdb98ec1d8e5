using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Looks for one kind of violation in a state, and plans the moves that mend it. Derive from <see cref="ClusterChecker"/>,
/// <see cref="WorkerChecker"/> or <see cref="ShardChecker"/>, and add the class to <see cref="CheckerList"/>.
/// </summary>
internal abstract class Checker
{
    /// <summary>The name in findings and metrics. It never changes.</summary>
    public abstract string Name { get; }

    /// <summary>Whether a violation makes the cluster count as degraded.</summary>
    public virtual bool Degrades => false;

    /// <summary>The kind of scheduling that mends its violations; null if moves cannot mend them.</summary>
    public virtual SchedulingKind? MendedBy => null;

    /// <summary>Whether its violations can keep replicas from moving. Plans and progress reports mention them.</summary>
    public virtual bool BlocksMoves => false;

    /// <summary>Plans the moves that mend its violations, most urgent first.</summary>
    public virtual void Plan(MovePlanning planning)
    {
    }
}
