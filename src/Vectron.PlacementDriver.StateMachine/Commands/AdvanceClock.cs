using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>Changes only the state's clock, which stands still while nothing is written.</summary>
internal sealed record AdvanceClock : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level9.LostStates;

    internal override CommandOutcome Apply(PlacementDraft draft) => CommandOutcome.Accepted();
}
