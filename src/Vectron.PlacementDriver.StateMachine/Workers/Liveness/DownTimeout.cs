using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>Says after how much silence a worker counts as down.</summary>
internal static class DownTimeout
{
    private const long ShortMs = 60_000;

    /// <summary>The timeout of a worker. Nobody waits long for one whose replicas are to leave anyway.</summary>
    public static long GetMs(IPlacementState state, Worker worker) =>
        worker.IsDraining && state.FeatureLevel >= Level13.SilentDrains
            ? GetShortMs(state)
            : state.Settings.EffectiveDownAfterMs;

    /// <summary>The timeout of a draining worker, and the patience with a move's silent target.</summary>
    public static long GetShortMs(IPlacementState state) =>
        Math.Clamp(ShortMs, min: state.Settings.UnhealthyAfterMs, max: state.Settings.EffectiveDownAfterMs);
}
