using System.Text;
using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class IgnoredSettingsTests
{
    [Theory]
    [InlineData("VECTRON_PD_DATADIR", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("VECTRON_PD_DATA_DIRECTORY", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("vectron_pd_data_dir", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("\ufeffVECTRON_PD_DATA_DIR", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("VECTRON_DATA_DIR", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("VECTORN_PD_DATA_DIR", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("PlacementDriver__DataDir", "did you mean VECTRON_PD_DATA_DIR?")]
    [InlineData("VECTRON_PD_MAX_FEATURELEVEL", "did you mean VECTRON_PD_MAX_FEATURE_LEVEL?")]
    [InlineData("VECTRON_PD_TLS_CRT", "did you mean VECTRON_PD_TLS_CERT?")]
    [InlineData("VECTRON_PD_ELECTION_TIMEOUT_MIX", "did you mean VECTRON_PD_ELECTION_TIMEOUT_MIN?")]
    [InlineData("VECTRON_PD_PORT", "'vectron-placementdriver -help' lists every setting")]
    [InlineData("VECTRON_PD_COLOUR", "'vectron-placementdriver -help' lists every setting")]
    public void FindInEnvironment_MisspelledVariable_WarnsWithoutShowingTheValue(string name, string hint) =>
        IgnoredSettings.FindInEnvironment(new Dictionary<string, string> { [name] = "secret" })
            .Should().Equal($"variable {SettingErrors.Quote(name)} is not a setting and is ignored; {hint}");

    [Theory]
    [InlineData("VECTRON_PD_SERVICE_HOST", "10.0.0.1")]
    [InlineData("VECTRON_PD_SERVICE_PORT", "6001")]
    [InlineData("VECTRON_PD_SERVICE_PORT_GRPC", "6001")]
    [InlineData("VECTRON_PD_PORT", "tcp://10.0.0.1:6001")]
    [InlineData("VECTRON_PD_PORT_6001_TCP", "tcp://10.0.0.1:6001")]
    [InlineData("VECTRON_PD_PORT_6001_TCP_PORT", "6001")]
    [InlineData("VECTRON_PD_HTTP_PORT", "tcp://10.0.0.1:8001")]
    [InlineData("VECTRON_PD_HTTP_PORT_8001_TCP_ADDR", "10.0.0.1")]
    [InlineData("VECTRON_PD_ADDRESS", "pd1:6001")]
    [InlineData("VECTRON_PD_WORKER_CACHE_MS", "100")]
    [InlineData("VECTRON_PD_DATA_DIR", "/data")]
    [InlineData("VECTRON_REPLICATION_FACTOR", "3")]
    [InlineData("VECTRON_SEGMENT_ASYNC_INDEX", "0")]
    [InlineData("PLACEMENT_DRIVER", "pd1:6001")]
    [InlineData("PATH", "/bin")]
    public void FindInEnvironment_ValidSettingOrUnrelatedVariable_GivesNoWarning(string name, string value) =>
        IgnoredSettings.FindInEnvironment(new Dictionary<string, string> { [name] = value }).Should().BeEmpty();

    [Theory]
    [InlineData("""{"PlacmentDriver": {"DataDir": "d"}}""", "\"PlacmentDriver\" in appsettings.json is ignored; did you mean PlacementDriver?")]
    [InlineData("""{"DataDir": "d"}""", "\"DataDir\" in appsettings.json is ignored; did you mean DataDir in the section PlacementDriver?")]
    [InlineData("""{"Kestrel": {"Port": 1}}""", "\"Kestrel\" in appsettings.json is ignored: only the section PlacementDriver is read")]
    [InlineData("""{"PlacementDriver": "d"}""", "\"PlacementDriver\" in appsettings.json is ignored: it must be an object with a key for each setting")]
    public void FindInFile_IgnoredSection_WarnsWithTheSectionName(string json, string warning) => GetFileWarnings(json).Should().Equal(warning);

    [Theory]
    [InlineData("""{"PlacementDriver": {}}""")]
    [InlineData("""{"$schema": "s", "placementdriver": {"datadir": "d"}}""")]
    public void FindInFile_OnlyValidSettings_GivesNoWarning(string json) => GetFileWarnings(json).Should().BeEmpty();

    [Fact]
    public void Read_MisspelledKey_IsAnErrorThatSuggestsTheCorrectName() =>
        TestSettingsReader.Read(appSettings: """{"DataDirectory": "d"}""").Errors.Should().EndWith("there is no such setting; did you mean DataDir?");

    [Theory]
    [InlineData("""{"InitialMembers": ["1:a:7001"]}""", "InitialMembers", "-initial-members")]
    [InlineData("""{"DataDir": {"Path": "d"}}""", "DataDir", "-data-dir")]
    public void Read_ListOrObject_IsAnError(string json, string key, string flag) =>
        TestSettingsReader.Read(appSettings: json).Errors
            .Should().Match($"*PlacementDriver:{key} in appsettings.json: must not be a list*the flag {flag}");

    [Fact]
    public void Read_ListThatAFlagOverrides_IsAccepted() =>
        TestSettingsReader.Read("-data-dir d", appSettings: """{"DataDir": ["e"]}""").Errors
            .Should().NotContain("DataDir");

    private static string[] GetFileWarnings(string json)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(json));
        return [.. IgnoredSettings.FindInFile(new ConfigurationBuilder().AddJsonStream(stream).Build())];
    }
}
