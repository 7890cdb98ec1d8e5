using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Chooses the rules for copies. Only the replay of an old log reaches those in <c>Legacy/</c>.</summary>
internal static class CopyRulesByLevel
{
    extension(IPlacementState state)
    {
        /// <summary>The rules that apply to this state. Do not keep them, because a draft's level can rise.</summary>
        public CopyRules CopyRules => state.FeatureLevel >= Level5.CopyReasons
            ? CopyRules.Current
            : OldCopyRules.Of(state.FeatureLevel);
    }
}
