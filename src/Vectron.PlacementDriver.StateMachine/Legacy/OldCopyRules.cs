using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>The rules for copies at each of the feature levels 1 to 4.</summary>
internal static class OldCopyRules
{
    private static readonly CopyRules OfLevel1 = new Level1CopyRules();
    private static readonly CopyRules OfLevel3 = new Level3CopyRules();
    private static readonly CopyRules OfLevel4 = new Level4CopyRules();

    public static CopyRules Of(int featureLevel) => featureLevel switch
    {
        >= Level4.ProvenRemovals => OfLevel4,
        >= Level2.CompleteCopies => OfLevel3,
        _ => OfLevel1,
    };
}
