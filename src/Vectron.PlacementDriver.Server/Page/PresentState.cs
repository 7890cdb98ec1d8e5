using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Gives the page a state whose ages and countdowns are current.</summary>
internal static class PresentState
{
    /// <summary>
    /// Returns this node's state at the present time. The state's own clock stands still between log entries, and these
    /// are rare while workers are silent.
    /// </summary>
    public static PlacementSnapshot Of(IReplicationHost replication)
    {
        var state = replication.Current;

        // A node that does not serve learns of no heartbeats, so it cannot tell whether a silence goes on.
        var isServing = replication.Status.WaitingFor.Length == 0;

        // Whole seconds let browsers share an answer.
        var nowUnixMs = replication.NowUnixMs / TimeSpan.MillisecondsPerSecond * TimeSpan.MillisecondsPerSecond;
        return isServing && nowUnixMs > state.ClockUnixMs ? state with { ClockUnixMs = nowUnixMs } : state;
    }
}
