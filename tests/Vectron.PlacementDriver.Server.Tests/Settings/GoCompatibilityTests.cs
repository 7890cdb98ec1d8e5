using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Tests that command lines and environment variables written for the original Go driver still work.</summary>
public sealed class GoCompatibilityTests
{
    // The trailing carriage return and the plus sign are deliberate: both must be accepted.
    private const string GoVariables = "VECTRON_DEFAULT_SHARDS=8\r VECTRON_REPLICATION_FACTOR=+5";

    private readonly SettingErrors errors = new();

    [Theory]
    [InlineData("", "", "{}", 8, 5)]
    [InlineData("-shards-per-collection 16", "", "{}", 16, 5)]
    [InlineData("", "VECTRON_PD_REPLICATION_FACTOR=1", "{}", 8, 1)]
    [InlineData("", "", "{\"ShardsPerCollection\": 2, \"ReplicationFactor\": 3}", 2, 3)]
    public void Read_GoVariables_HaveTheLowestPrecedence(string flags, string environment, string appSettings, int shards, int replicationFactor)
    {
        var initialSettings = TestSettingsReader.Read(errors, flags, $"{GoVariables} {environment}", appSettings).Seed;

        (initialSettings.ShardsPerCollection, initialSettings.ReplicationFactor).Should().Be((shards, replicationFactor));
        errors.HasErrors.Should().BeFalse();
        errors.Warnings.Should().BeEmpty();
    }

    [Theory]
    [InlineData("VECTRON_REPLICATION_FACTOR", "2", "an odd number from 1 to 7; a new cluster uses 3")]
    [InlineData("VECTRON_REPLICATION_FACTOR", "9", "an odd number from 1 to 7; a new cluster uses 3")]
    [InlineData("VECTRON_DEFAULT_SHARDS", "0", "a whole number from 1 to 4096; a new cluster uses 1")]
    [InlineData("VECTRON_DEFAULT_SHARDS", "many", "a whole number from 1 to 4096; a new cluster uses 1")]
    public void Read_UnusableGoVariable_WarnsAndUsesTheDefault(string name, string value, string rule)
    {
        TestSettingsReader.Read(errors, "", $"{name}={value}").Seed.Should().Be(ClusterSettings.OfNewCluster);

        errors.HasErrors.Should().BeFalse();
        errors.Doubts.Select(doubt => doubt.Problem)
            .Should().Equal($"{name} = \"{value}\" is ignored: it must be {rule}");
    }

    [Fact]
    public void Read_EmptyGoVariable_CountsAsNotSet()
    {
        TestSettingsReader.Read(errors, "", "VECTRON_DEFAULT_SHARDS=").Seed.Should().Be(ClusterSettings.OfNewCluster);

        errors.Warnings.Should().BeEmpty();
    }

    // "Optional" means that the node runs without HTTP if the address is already in use.
    [Theory]
    [InlineData("", "", true)]
    [InlineData("-grpc-addr localhost:8001", "", true)]
    [InlineData("-http-addr localhost:8001", "", false)]
    [InlineData("", "VECTRON_PD_HTTP_ADDR=localhost:8001", false)]
    public void Read_HttpAddress_IsOptionalUnlessSetExplicitly(string flags, string environment, bool isOptional)
    {
        TestSettingsReader.Read(errors, flags, environment).HttpIsOptional.Should().Be(isOptional);

        errors.HasErrors.Should().BeFalse();
    }
}
