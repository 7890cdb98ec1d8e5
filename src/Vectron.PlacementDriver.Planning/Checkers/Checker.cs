using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Scheduling;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Looks for one kind of violation in a state, and plans the moves that fix it. Derive from
/// <see cref="ClusterChecker"/>, <see cref="WorkerChecker"/> or <see cref="ShardChecker"/>, and add the class to
/// <see cref="CheckerList"/>.
/// </summary>
internal abstract class Checker
{
    /// <summary>The check whose name the findings and metrics show.</summary>
    public abstract CheckDefinition Definition { get; }

    /// <summary>Whether a warning makes the cluster count as degraded. An error always does.</summary>
    public virtual bool DegradesCluster => false;

    /// <summary>The kind of scheduling that fixes these violations; null if moves cannot fix them.</summary>
    public virtual SchedulingKind? FixedBy => null;

    /// <summary>Whether the fixes are part of the <see cref="Answers.MoveBacklog"/>, whose estimate applies.</summary>
    public virtual bool HasBacklog => false;

    /// <summary>Whether these violations can block moves. If so, they appear in plans and progress reports.</summary>
    public virtual bool CanBlockMoves => false;

    /// <summary>Plans the moves that fix the violations, most urgent first.</summary>
    public virtual void Plan(MovePlanning planning)
    {
    }
}
