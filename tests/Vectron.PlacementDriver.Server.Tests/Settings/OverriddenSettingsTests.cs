using System.Text;
using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class OverriddenSettingsTests : IDisposable
{
    private const string OurFile = """{"PlacementDriver": {"DataDir": "meant", "NodeId": 1}}""";

    private readonly string folder = Directory.CreateTempSubdirectory("vectron-pd-stray-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData("-data-dir a --data-dir=b -data-dir c", "", "-data-dir is given more than once*: \"c\"")]
    [InlineData("-insecure -insecure=false", "", "-insecure is given more than once*: \"false\"")]
    [InlineData("-data-dir b", "VECTRON_PD_DATA_DIR=a", "VECTRON_PD_DATA_DIR is ignored*-data-dir = \"b\" wins")]
    [InlineData("-backup-dir=", "VECTRON_PD_BACKUP_DIR=/data", "VECTRON_PD_BACKUP_DIR is ignored*= \"\" wins")]
    [InlineData("-replication-factor 3", "VECTRON_REPLICATION_FACTOR=5", "VECTRON_REPLICATION_FACTOR*\"3\" wins")]
    public void ValueThatLoses_IsReportedOnceWithTheWinner(string flags, string variable, string pattern) =>
        Find(flags, variable).Should().ContainSingle().Which.Should().Match(pattern);

    [Theory]
    [InlineData("-data-dir a -data-dir a/", "")]
    [InlineData("-backup-dir ./b", "VECTRON_PD_BACKUP_DIR=b")]
    [InlineData("-max-workers 100", "VECTRON_PD_MAX_WORKERS=0100")]
    [InlineData("-replication-factor 5", "VECTRON_REPLICATION_FACTOR=+5")]
    [InlineData("-insecure", "VECTRON_PD_INSECURE=1")]
    [InlineData("-backup-interval 1h", "VECTRON_PD_BACKUP_INTERVAL=60m\r")]
    [InlineData("-log-format json", "VECTRON_PD_LOG_FORMAT=JSON")]
    [InlineData("-backup-dir b", "VECTRON_PD_BACKUP_DIR=")]
    [InlineData("", "VECTRON_PD_DATA_DIR=a")]
    public void SameValueOrNone_IsNotReported(string flags, string variable) =>
        Find(flags, variable).Should().BeEmpty();

    [Fact]
    public void SamePath_RelativeAndAbsolute_IsNotReported() =>
        Find("-data-dir b", $"VECTRON_PD_DATA_DIR={Path.GetFullPath("b")}").Should().BeEmpty();

    [Fact]
    public void DefaultsOfTheImage_AreNotReported()
    {
        var defaults = File.ReadAllText(Path.Combine(Repository.Root, "Dockerfile")).Split(' ', '\n')
            .Where(word => word.StartsWith(NodeSettings.VariablePrefix, StringComparison.Ordinal));

        defaults.Should().NotBeEmpty().And.AllSatisfy(variable =>
        {
            var setting = NodeSettings.All.Single(each => each.Variable == variable.Split('=')[0]);
            Find($"-{setting.Flag} other", variable).Should().BeEmpty();
        });
    }

    [Theory]
    [InlineData("-token-file a -token-file hunter2", "")]
    [InlineData("-tls-key node.pem", "VECTRON_PD_TLS_KEY=hunter2")]
    [InlineData("-otlp-endpoint http://anna:hunter2@otel/hunter2?key=hunter2", "VECTRON_PD_OTLP_ENDPOINT=hunter2")]
    [InlineData("-backup-dir a -backup-dir smb://anna:hunter2@nas/pd", "")]
    public void Secret_IsNotShown(string flags, string variable) =>
        Find(flags, variable).Should().ContainSingle().Which.Should().NotContain("hunter2");

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void StrayFile_WithOurSettings_IsReportedWithTheValuesInUse(string encoding) =>
        FindStrayFile(OurFile, encoding: Encoding.GetEncoding(encoding)).Should().ContainSingle()
            .Which.Should().EndWith("only /app/appsettings.json is read. The node uses -data-dir = \"pd-data\"");

    [Fact]
    public void StrayFile_WithOurSectionAndASyntaxError_IsReported() =>
        FindStrayFile(OurFile[..^1]).Should().ContainSingle().Which.Should().Contain("is ignored");

    [Theory]
    [InlineData("""{"Logging": {"LogLevel": "Debug"}, "DataDir": "other"}""")]
    [InlineData("""{"PlacementDriver": {}}""")]
    [InlineData("""{"PlacementDriver": {"Addresses": ["a client's"]}}""")]
    [InlineData("no JSON")]
    [InlineData("")]
    public void StrayFile_WithoutOurSettings_IsNotReported(string text) => FindStrayFile(text).Should().BeEmpty();

    [Fact]
    public void FileThatWasRead_IsNotReportedEvenIfAFlagOverridesIt() =>
        FindStrayFile(OurFile, readText: OurFile, flags: "-data-dir other").Should().BeEmpty();

    private static string[] Find(string flags, string variable)
    {
        string? GetVariable(string name) =>
            variable.Split('=', 2) is [var given, var value] && given == name ? value : null;

        var commandLine = Parse(flags);
        var noFile = new ConfigurationBuilder().Build().GetSection(NodeSettings.Section);
        var values = SettingValues.Merge(commandLine.Values, GetVariable, noFile);
        return [.. OverriddenSettings.Find(commandLine, values, GetVariable)];
    }

    private static CommandLine Parse(string flags) =>
        CommandLine.Parse(flags.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private string[] FindStrayFile(string text, string readText = "{}", string flags = "", Encoding? encoding = null)
    {
        var path = Path.Combine(folder, "appsettings.json");
        File.WriteAllText(path, text, encoding ?? Encoding.ASCII);
        using var json = new MemoryStream(Encoding.UTF8.GetBytes(readText));
        var readFile = new ConfigurationBuilder().AddJsonStream(json).Build();
        var values = SettingValues.Merge(Parse(flags).Values, _ => null, readFile.GetSection(NodeSettings.Section));
        return StraySettingsFile.Find(path, "/app/appsettings.json", readFile, values);
    }
}
