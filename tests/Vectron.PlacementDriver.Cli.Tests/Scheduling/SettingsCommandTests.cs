using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

[Collection(SharedCluster.Name)]
public sealed class SettingsCommandTests(ClusterFixture cluster)
{
    [Fact]
    public async Task Set_WithValidSettings_RecordsTheChangeAndItsAuthor()
    {
        GoldenOutput.ShouldEqual("settings-get", await cluster.RunAsync("settings", "get"), cluster);
        GoldenOutput.ShouldEqual(
            "settings-dry-run", await cluster.RunAsync("settings", "set", "max_workers=500", "--dry-run"), cluster);
        GoldenOutput.ShouldEqual(
            "settings-set",
            await cluster.RunAsync("settings", "set", "max_workers=500", "idempotency_kept_ms=5m"),
            cluster);
        GoldenOutput.ShouldEqual(
            "settings-set-again", await cluster.RunAsync("settings", "set", "max_workers=500"), cluster);
        GoldenOutput.ShouldEqual(
            "settings-get-one", await cluster.RunAsync("settings", "get", "max_workers", "-o", "json"), cluster);
        GoldenOutput.ShouldEqual("settings-history", await cluster.RunAsync("settings", "history"), cluster, maskNumbers: true);
    }

    [Fact]
    public async Task Set_TrustReplicas_WarnsInTheJson_AndOnlyOnceInTheText()
    {
        const string Warning = "trust_replicas=1 can lose data";

        var json = await cluster.RunAsync("settings", "set", "trust_replicas=1", "--dry-run", "-o", "json");
        var text = await cluster.RunAsync("settings", "set", "trust_replicas=1", "--dry-run");

        JsonNode.Parse(json.Output)!["warnings"]!.AsArray().Select(warning => (string?)warning)
            .Should().ContainSingle().Which.Should().StartWith(Warning);
        text.Errors.Should().Contain(Warning);
        text.Output.Should().NotContain(Warning);
    }

    [Theory]
    [InlineData("wrong-value", "replication_factor=4", "max_shards=0", "max_worker=1")]
    [InlineData("wrong-form", "max_workers")]
    [InlineData("wrong-unit", "max_workers=5s")]
    [InlineData("twice", "max_workers=5", "max_workers=6")]
    public async Task Set_WithInvalidSettings_NamesEachError(string caseName, params string[] values) => GoldenOutput.ShouldEqual(
        $"settings-{caseName}", await cluster.RunAsync(["settings", "set", .. values]), cluster);

    [Fact]
    public async Task Get_UnknownSetting_ListsTheValidNames() => GoldenOutput.ShouldEqual(
        "settings-unknown", await cluster.RunAsync("settings", "get", "nothing"), cluster);
}
