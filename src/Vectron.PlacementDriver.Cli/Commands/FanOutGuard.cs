namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Refuses the first step from one shard to several, until the operator has declared the fan-out.</summary>
internal static class FanOutGuard
{
    public const string ShardsSetting = "shards_per_collection";
    public const string FanOutSetting = "gateways_fan_out";

    /// <summary>Throws if new collections get one shard, and nobody has said that the gateways fan out.</summary>
    public static async Task RequireAsync(Session session, CancellationToken cancellationToken)
    {
        var settings = (await session.Admin.GetSettingsAsync(null, cancellationToken)).Value.Settings;
        var isUndeclared = settings.Any(setting => setting is { Name: ShardsSetting, Value: 1 })
            && settings.Any(setting => setting is { Name: FanOutSetting, Value: 0 });
        if (isUndeclared)
        {
            throw new RefusedException(
                "a default gateway would search only one of several shards, and hide the others' results. "
                + "Check that every gateway's environment has SEARCH_FANOUT_ENABLED=true. "
                + "Then run 'vectron-pd settings set gateways_fan_out=1'");
        }
    }
}
