using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>Settings files and token files written for the newest release still have the same meaning.</summary>
public sealed class ReleasedSettingsTests
{
    [Fact]
    public void AppSettings_FromTheManualOfARelease_ProduceTheSameOptions()
    {
        var release = Release.Newest;
        var file = new ConfigurationBuilder().AddJsonFile(release.GetGoldenFilePath("data/appsettings.json")).Build();
        var values = SettingValues.Merge(new Dictionary<string, string>(), _ => null, file.GetSection(NodeSettings.Section));
        var errors = new SettingErrors();

        var options = JsonSerializer.SerializeToNode(OptionsReader.Read(values, errors));

        errors.HasErrors.Should().BeFalse(errors.ToString());
        values.UnknownKeys.Should().BeEmpty();
        var goldenPath = release.GetGoldenFilePath("data/appsettings.options.json");
        if (GoldenFiles.IsRecording)
        {
            // Do not record MaxFeatureLevel, because its default increases with every release.
            _ = options!.AsObject().Remove(nameof(PlacementDriverOptions.MaxFeatureLevel));
            File.WriteAllText(goldenPath, options.ToJsonString(new JsonSerializerOptions { WriteIndented = true }) + "\n");
            return;
        }

        JsonSubset.FindDifferences(JsonNode.Parse(File.ReadAllText(goldenPath)), options).Should().BeEmpty();
    }

    [Fact]
    public void TokenFile_FromTheManualOfARelease_IdentifiesTheSameCallers()
    {
        var file = Release.Newest.GetGoldenFilePath("data/tokens");

        var tokens = TokenList.Parse(file, File.ReadLines(file));

        tokens.Authenticate("tom-token").Identity!.ToString().Should().Be("operator/tom");
        tokens.Authenticate("edge-token").Identity!.ToString().Should().Be("gateway/edge");
    }
}
