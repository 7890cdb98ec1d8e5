using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Orders placement rules, so that they can be the keys of a sorted dictionary.</summary>
internal sealed class RulesComparer : IComparer<CollectionPlacement>
{
    public static RulesComparer Instance { get; } = new();

    public int Compare(CollectionPlacement? x, CollectionPlacement? y)
    {
        var order = string.CompareOrdinal(x!.Pool, y!.Pool);
        if (order == 0)
        {
            order = CompareNames(x.UseZones, y.UseZones);
        }

        if (order == 0)
        {
            order = CompareNames(x.AvoidZones, y.AvoidZones);
        }

        return order != 0 ? order : CompareNames(x.RequiredCapabilities, y.RequiredCapabilities);
    }

    private static int CompareNames(ImmutableArray<string> x, ImmutableArray<string> y)
    {
        var order = x.Length.CompareTo(y.Length);
        for (var i = 0; order == 0 && i < x.Length; i++)
        {
            order = string.CompareOrdinal(x[i], y[i]);
        }

        return order;
    }
}
