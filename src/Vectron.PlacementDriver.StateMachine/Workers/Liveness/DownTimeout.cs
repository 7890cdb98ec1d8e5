using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>Says after how much silence a worker counts as down.</summary>
internal static class DownTimeout
{
    private const long ShortMs = 60_000;

    /// <summary>The timeout of a worker. Only one feature level has a shorter one for draining workers.</summary>
    public static long GetMs(IPlacementState state, Worker worker) =>
        worker.IsDraining && state.FeatureLevel is >= Level13.SilentDrains and < Level14.PatientDrains
            ? GetShortMs(state)
            : state.Settings.EffectiveDownAfterMs;

    /// <summary>The patience with a move's silent target.</summary>
    public static long GetShortMs(IPlacementState state) =>
        Math.Clamp(ShortMs, min: state.Settings.UnhealthyAfterMs, max: state.Settings.EffectiveDownAfterMs);
}
