using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Upgrades;

/// <summary>Finds the feature level that the members allow.</summary>
internal static class LevelChoice
{
    /// <summary>Returns the highest level to which the leader may raise the cluster; 0 for none.</summary>
    /// <remarks>
    /// A majority is enough for <see cref="FeatureLevels.OldestServed"/>, because nothing is served below it. A higher
    /// level needs every member, since a silent one may come back with its former version.
    /// </remarks>
    /// <param name="levels">The highest level that each member supports; 0 for a member that is silent.</param>
    public static int Choose(ImmutableArray<int> levels)
    {
        var supporterCount = levels.Count(level => level >= FeatureLevels.OldestServed);
        var hasMajority = supporterCount * 2 > levels.Length;
        return hasMajority ? Math.Max(levels.Min(), FeatureLevels.OldestServed) : 0;
    }
}
