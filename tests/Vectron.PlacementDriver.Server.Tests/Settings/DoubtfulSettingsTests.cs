using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Tests.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class DoubtfulSettingsTests
{
    [Theory]
    [InlineData("")]
    [InlineData("-stale-routes 0 -first-routes-wait 0")]
    [InlineData("-election-timeout-min 1500 -election-timeout-max 3000 -heartbeat-interval 300")]
    [InlineData("-unhealthy-after 30000 -down-after 600000 -forgotten-after 86400000")]
    [InlineData("-advertise-grpc-addr 127.0.0.1:6000")]
    [InlineData("-trace-percent 1 -worker-rate-limit 100 -gateway-rate-limit 50000")]
    [InlineData("-trace-percent 0")]
    public void SoundSettings_AreNotDoubted(string flags) => ReadWarnings(flags).Should().BeEmpty();

    [Theory]
    [InlineData("-advertise-grpc-addr pd1:6001", "-grpc-addr is not set", "-grpc-addr localhost:6001")]
    [InlineData("-backup-keep 5", "no backups are taken", "-backup-dir backups")]
    [InlineData("-backup-dir none", "turns nothing off", "-backup-dir none/")]
    [InlineData("-trace-percent 50", "has no effect", "-otlp-endpoint http://collector:4317")]
    [InlineData("-worker-rate-limit 5", "TLS is off", "-tls-cert c -tls-key k -tls-ca a")]
    [InlineData("-gateway-rate-limit 5", "TLS is off", "-tls-cert c -tls-key k -tls-ca a")]
    public void Setting_ThatLacksAnother_IsDoubtedUntilThatIsGiven(string flags, string problem, string cure)
    {
        ReadWarnings(flags).Should().ContainSingle().Which.Should().Contain(problem);
        ReadWarnings($"{flags} {cure}").Should().BeEmpty();
    }

    [Theory]
    [InlineData(new string[0], 1)]
    [InlineData(new[] { "-data-dir=d" }, 0)]
    public void MisspeltVariable_IsDoubtedWhileItsSettingHasTheDefault(string[] flags, int doubtCount)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal) { ["VECTRON_PD_DATADIR"] = "/srv" };
        var section = new ConfigurationBuilder().Build().GetSection(NodeSettings.Section);
        var values = SettingValues.Merge(CommandLine.Parse(flags).Values, variables.GetValueOrDefault, section);
        var errors = new SettingErrors();

        IgnoredSettings.AddDoubts(variables, values, errors);

        errors.Warnings.Should().HaveCount(doubtCount)
            .And.BeSubsetOf(IgnoredSettings.FindInEnvironment(variables), "the log must have the line only once");
    }

    [Theory]
    [InlineData("", true, 1)]
    [InlineData("", false, 0)]
    [InlineData("-grpc-addr :6001 -advertise-grpc-addr pd1:6001 -insecure", true, 0)]
    public void LoopbackListener_IsMentionedOnlyInAContainer(string flags, bool isInContainer, int lineCount)
    {
        var log = new RecordingLogger<DoubtfulSettingsTests>();

        Container.LogIfOnLoopback(TestSettingsReader.Read(flags).Options, isInContainer, log);

        log.Lines.Select(line => line.Level).Should().Equal(Enumerable.Repeat(LogLevel.Information, lineCount));
    }

    [Theory]
    [InlineData("-otlp-endpoint grpc://anna:hunter2@collector:4317")]
    [InlineData("-otlp-endpoint anna:hunter2@collector:4317")]
    [InlineData("-grpc-addr https://anna:p@ss/hunter2@pd1:6001")]
    public void Password_InARefusedUrl_IsHidden(string flags) =>
        TestSettingsReader.Read(flags).Errors.Should().Contain("anna:***@").And.NotContain("hunter2");

    [Theory]
    [InlineData("smb://anna@corp.example:hunter2@nas/pd")]
    [InlineData("s3://anna:/hunter2@bucket")]
    public void Password_AfterAnOddUserOrWithALeadingSlash_IsHidden(string url) =>
        SecretText.HidePasswords(url).Should().Contain(":***@").And.NotContain("hunter2");

    private static List<string> ReadWarnings(string flags)
    {
        var errors = new SettingErrors();
        _ = TestSettingsReader.Read(errors, flags, environment: "");
        errors.HasErrors.Should().BeFalse(errors.ToString());
        return errors.Warnings;
    }
}
