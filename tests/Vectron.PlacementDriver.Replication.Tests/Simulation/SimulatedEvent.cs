namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>An action that is scheduled for a point in virtual time.</summary>
/// <param name="owner">The process in which the event runs; null if there is no such process.</param>
/// <param name="name">The event's name in the trace.</param>
/// <param name="detail">A number that distinguishes events with the same name in the trace.</param>
/// <param name="action">The action to run.</param>
internal sealed class SimulatedEvent(SimulatedProcess? owner, string name, long detail, Action action)
{
    public SimulatedProcess? Owner => owner;

    public string Name => name;

    public long Detail => detail;

    public Action Action => action;

    /// <summary>Whether the event was cancelled.</summary>
    public bool IsCancelled { get; private set; }

    public void Cancel() => IsCancelled = true;
}
