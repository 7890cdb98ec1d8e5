using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>Chooses the rules for copies by a state's feature level.</summary>
internal static class CopyRulesByLevel
{
    private static readonly CopyRules Level1 = new Level1CopyRules();
    private static readonly CopyRules Level3 = new Level3CopyRules();
    private static readonly CopyRules Level4 = new Level4CopyRules();

    extension(IPlacementState state)
    {
        /// <summary>The rules that apply to this state. Do not keep them, because a draft's level can rise.</summary>
        public CopyRules CopyRules => state.FeatureLevel switch
        {
            >= FeatureLevels.CopyReasons => CopyRules.Current,
            >= FeatureLevels.ProvenRemovals => Level4,
            >= FeatureLevels.CompleteCopies => Level3,
            _ => Level1,
        };
    }
}
