using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>A first value of a cluster setting, given by the operator. Only a new cluster uses it.</summary>
/// <param name="Name">The flag, variable or key that supplied the value.</param>
/// <param name="Text">The value as it was written.</param>
/// <param name="ClusterSetting">The cluster setting that the value is for.</param>
internal sealed record FirstValue(string Name, string Text, SettingDefinition ClusterSetting)
{
    private static readonly (Setting Setting, string ClusterSettingName)[] Pairs =
    [
        (NodeSettings.ShardsPerCollection, "shards_per_collection"),
        (NodeSettings.ReplicationFactor, "replication_factor"),
        (NodeSettings.UnhealthyAfter, "unhealthy_after_ms"),
        (NodeSettings.DownAfter, "down_after_ms"),
        (NodeSettings.ForgottenAfter, "forgotten_after_ms"),
        (NodeSettings.RouteGrace, "route_grace_ms"),
        (NodeSettings.MaxWorkers, "max_workers"),
        (NodeSettings.MaxCollections, "max_collections"),
        (NodeSettings.MaxShards, "max_shards"),
    ];

    /// <summary>Finds the values of <paramref name="seed"/> that the operator gave.</summary>
    public static ImmutableArray<FirstValue> FindGiven(SettingValues values, ClusterSettings seed)
    {
        var given = new List<FirstValue>();
        foreach (var (setting, clusterSettingName) in Pairs)
        {
            var clusterSetting = SettingCatalog.Find(clusterSettingName)!;
            var value = values[setting];
            if (value.IsExplicit)
            {
                given.Add(new FirstValue(value.Name, value.Text.Trim(), clusterSetting));
            }
            else if (values.FindGoValue(setting) is { } text && WasAccepted(text, clusterSetting.Read(seed)))
            {
                given.Add(new FirstValue(setting.GoVariableName!, text, clusterSetting));
            }
        }

        return [.. given];
    }

    // An invalid value in a variable of the Go driver is not in the seed, and has a warning of its own.
    private static bool WasAccepted(string goValue, long seedValue) =>
        long.TryParse(goValue, CultureInfo.InvariantCulture, out var number) && number == seedValue;
}
