using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class OptionsReaderTests
{
    [Theory]
    [InlineData("7009", "", 1)]
    [InlineData("7009", "\r", 1)]
    [InlineData("7009", "localhost:7001", 0)]
    [InlineData("7001", "", 0)]
    public void Read_AdvertisedRaftAddress_WarnsOfADifferentPortIfEmpty(string port, string advertised, int warnings)
    {
        var errors = new SettingErrors();

        TestSettingsReader.Read(errors, $"-raft-addr localhost:{port}", $"VECTRON_PD_ADVERTISE_RAFT_ADDR={advertised}");

        errors.HasErrors.Should().BeFalse();
        errors.Warnings.Should().HaveCount(warnings);
        errors.Warnings.ForEach(warning => warning.Should().ContainAll("different port", ":7009", ":7001"));
    }

    private const string ThreeNodeFlags = "-initial-members=1:pd1:7001,2:pd2:7001,3:pd3:7001 -raft-addr=0.0.0.0:7001 -insecure";

    [Fact]
    public void Read_NoSettings_GivesTheDocumentedDefaults()
    {
        var (options, errors) = TestSettingsReader.Read();

        errors.Should().BeEmpty();
        options.Should().BeEquivalentTo(new
        {
            GrpcListen = new HostPort("localhost", 6001),
            RaftListen = new HostPort("localhost", 7001),
            HttpListen = new HostPort("localhost", 8001),
            GrpcAdvertised = new HostPort("localhost", 6001),
            RaftAdvertised = new HostPort("localhost", 7001),
            NodeId = 1UL,
            ClusterId = 1UL,
            DataDirectory = "pd-data",
            Seed = ClusterSettings.OfNewCluster,
        });
        options.InitialMembers.Should().Equal(new Member(1, new HostPort("localhost", 7001)));
        options.NodeDirectory.Should().Be(Path.Combine("pd-data", "node-1"));
    }

    [Theory]
    [InlineData("-raft-addr 127.0.0.1:7009", 7009)]
    [InlineData("-raft-addr 127.0.0.1:7009 -advertise-raft-addr localhost:7001", 7001)]
    public void Read_WithoutMembers_GivesASingleNodeCluster(string flags, int port)
    {
        var (options, errors) = TestSettingsReader.Read(flags);

        errors.Should().BeEmpty();
        options.InitialMembers.Should().Equal(new Member(1, new HostPort("localhost", port)));
        options.RaftAdvertised.Port.Should().Be(port);
    }

    [Theory]
    [InlineData("", "", "{}", "pd-data")]
    [InlineData("", "", "{\"DataDir\": \"c\"}", "c")]
    [InlineData("", "VECTRON_PD_DATA_DIR=b", "{\"DataDir\": \"c\"}", "b")]
    [InlineData("-data-dir a", "VECTRON_PD_DATA_DIR=b", "{\"DataDir\": \"c\"}", "a")]
    public void Read_SeveralSources_UsesTheOneWithTheHighestPrecedence(string flags, string environment, string appSettings, string expected) =>
        TestSettingsReader.Read(flags, environment, appSettings).Options.DataDirectory.Should().Be(expected);

    [Fact]
    public void Read_AllFlagsSet_PopulatesTheOptions()
    {
        var (options, errors) = TestSettingsReader.Read(
            ThreeNodeFlags + " -node-id 2 -cluster-id 7 -grpc-addr :6002 -http-addr none -data-dir d -log-level warn "
            + "-log-format json -advertise-grpc-addr PD2:6002 -advertise-raft-addr pd2:7001 -election-timeout-min 700ms "
            + "-election-timeout-max 2s -heartbeat-interval 90 -snapshot-interval 500 -max-queue 9 -shutdown-timeout 1m "
            + "-otlp-endpoint http://collector:4317 -trace-percent 20 "
            + "-shards-per-collection 4 -replication-factor 5 -unhealthy-after 10s -down-after 20s -forgotten-after 1h -max-workers 8 -max-collections 6 "
            + "-max-shards 24 -tls-cert c.pem -tls-key c.key -tls-ca ca.pem -auth-tokens tokens -max-connections 11 "
            + "-max-streams 12 -worker-rate-limit 13 -gateway-rate-limit 14");

        errors.Should().BeEmpty();
        options.Should().BeEquivalentTo(new
        {
            NodeId = 2UL,
            ClusterId = 7UL,
            GrpcListen = new HostPort("", 6002),
            RaftListen = new HostPort("0.0.0.0", 7001),
            HttpListen = (HostPort?)null,
            GrpcAdvertised = new HostPort("pd2", 6002),
            RaftAdvertised = new HostPort("pd2", 7001),
            LogThreshold = LogThreshold.Warn,
            LogFormat = LogFormat.Json,
            ElectionTimeoutMin = TimeSpan.FromMilliseconds(700),
            ElectionTimeoutMax = TimeSpan.FromSeconds(2),
            HeartbeatInterval = TimeSpan.FromMilliseconds(90),
            SnapshotInterval = 500,
            MaxQueue = 9,
            ShutdownTimeout = TimeSpan.FromMinutes(1),
            Tls = new TlsFiles("c.pem", "c.key", "ca.pem"),
            AuthTokensFile = "tokens",
            MaxConnections = 11,
            MaxStreams = 12,
            WorkerRateLimit = 13,
            GatewayRateLimit = 14,
            OtlpEndpoint = new Uri("http://collector:4317"),
            TracePercent = 20,
        });
        options.Seed.Should().Be(new ClusterSettings
        {
            ShardsPerCollection = 4,
            ReplicationFactor = 5,
            UnhealthyAfterMs = 10_000,
            DownAfterMs = 20_000,
            ForgottenAfterMs = 3_600_000,
            MaxWorkers = 8,
            MaxCollections = 6,
            MaxShards = 24,
        });
    }

    [Theory]
    [InlineData("-grpc-addr x", "-grpc-addr = \"x\": must be host:port")]
    [InlineData("-grpc-addr=", "-grpc-addr = \"\": must be host:port")]
    [InlineData("-raft-addr localhost:0", "-raft-addr = \"localhost:0\": must be host:port")]
    [InlineData("-http-addr off", "-http-addr = \"off\": must be host:port")]
    [InlineData("-node-id 0", "-node-id = \"0\": must be a whole number from 1 to 18446744073709551615")]
    [InlineData("-node-id 18446744073709551616", "must be a whole number from 1")]
    [InlineData("-cluster-id -1", "-cluster-id = \"-1\": must be a whole number from 1")]
    [InlineData("-data-dir=", "-data-dir = \"\": must be a path")]
    [InlineData("-insecure=maybe", "-insecure = \"maybe\": must be true or false")]
    [InlineData("-log-level loud", "-log-level = \"loud\": must be one of debug, info, warn, error")]
    [InlineData("-log-level 1", "must be one of debug")]
    [InlineData("-log-format xml", "must be one of auto, text, json")]
    [InlineData("-otlp-endpoint collector:4317", "-otlp-endpoint = \"collector:4317\": must be a URL such as")]
    [InlineData("-otlp-endpoint otel:4317/?key=hunter2", "-otlp-endpoint = \"otel:4317/?***\": must be a URL")]
    [InlineData("-otlp-endpoint anna:hunter?2@otel:4317", "-otlp-endpoint = (hidden): must be a URL")]
    [InlineData("-otlp-endpoint ftp://collector", "must be a URL such as http://collector:4317")]
    [InlineData("-trace-percent 101", "-trace-percent = \"101\": must be a whole number from 0 to 100")]
    [InlineData("-max-queue 0", "-max-queue = \"0\": must be a whole number from 1 to 1000000")]
    [InlineData("-max-queue 1000001", "must be a whole number from 1 to 1000000")]
    [InlineData("-snapshot-interval 99", "must be a whole number from 100 to 10000000")]
    [InlineData("-max-workers 30001", "must be a whole number from 1 to 30000")]
    [InlineData("-max-collections 20001", "must be a whole number from 1 to 20000")]
    [InlineData("-max-shards 0", "must be a whole number from 1 to 1000000")]
    [InlineData("-shards-per-collection 4097", "must be a whole number from 1 to 4096")]
    [InlineData("-replication-factor 2", "-replication-factor = \"2\": must be odd")]
    [InlineData("-replication-factor 9", "must be a whole number from 1 to 7")]
    [InlineData("-unhealthy-after 999ms", "from 1s to 3600s")]
    [InlineData("-down-after 25h", "from 1s to 86400s")]
    [InlineData("-forgotten-after 999ms", "from 1s to 2592000s")]
    [InlineData("-shutdown-timeout soon", "-shutdown-timeout = \"soon\": must be a duration")]
    [InlineData("-election-timeout-min 1s", "must be less than -election-timeout-max = \"1s\"")]
    [InlineData("-heartbeat-interval 251ms", "must be at most half of -election-timeout-min = \"500ms\"")]
    [InlineData("-initial-members=", "\"\" must be id:host:port")]
    [InlineData("-initial-members 1:localhost", "\"1:localhost\" must be id:host:port")]
    [InlineData("-initial-members 0:localhost:7001", "\"0:localhost:7001\" must be id:host:port")]
    [InlineData("-initial-members 1:localhost:7001,2:localhost:7002", "has 2 members, but must have 1, 3 or 5")]
    [InlineData("-initial-members 1:a:1,2:b:1,3:c:1,4:d:1", "has 4 members, but must have 1, 3 or 5")]
    [InlineData("-initial-members 1:a:1,2:b:1,3:c:1,4:d:1,5:e:1,6:f:1,7:g:1", "has 7 members, but must have 1, 3 or 5")]
    [InlineData("-initial-members 1:localhost:7001,1:localhost:7002,3:localhost:7003", "has 2 entries with id 1")]
    [InlineData("-initial-members 1:localhost:7001,2:localhost:7001,3:localhost:7003", "has 2 entries with address localhost:7001")]
    [InlineData("-initial-members 1:0.0.0.0:7001", "is a wildcard, which other nodes cannot dial")]
    [InlineData("-node-id 2", "-node-id = \"2\": is not in -initial-members, whose node ids are: 1")]
    [InlineData("-raft-addr localhost:7009 -initial-members 1:localhost:7001", "listens on a different port than this node's entry")]
    [InlineData("-advertise-raft-addr localhost:7009", "must equal this node's entry in -initial-members (localhost:7001)")]
    [InlineData("-advertise-raft-addr 0.0.0.0:7001", "is a wildcard")]
    [InlineData("-advertise-grpc-addr [::]:6001", "-advertise-grpc-addr = \"[::]:6001\": is a wildcard")]
    [InlineData("-grpc-addr 0.0.0.0:6001 -insecure", "set the address for clients with -advertise-grpc-addr")]
    [InlineData("-grpc-addr pd1:6001", "-grpc-addr = \"pd1:6001\": accepts plain text from other machines")]
    [InlineData("-raft-addr 10.0.0.1:7001", "-raft-addr = \"10.0.0.1:7001\": accepts plain text from other machines")]
    [InlineData("-http-addr :8001", "-http-addr = \":8001\": accepts plain text from other machines")]
    [InlineData("-tls-cert c.pem -tls-key c.key", "-tls-ca = \"\": must also be set: TLS needs -tls-cert, -tls-key, -tls-ca")]
    [InlineData("-auth-tokens t", "-auth-tokens = (hidden): needs -tls-cert, -tls-key and -tls-ca")]
    [InlineData("-unhealthy-after 30s -down-after 20s", "-down-after = \"20s\": must be at least -unhealthy-after = \"30s\"")]
    [InlineData("-max-streams 9", "must be a whole number from 10 to 100000")]
    [InlineData("-max-connections 9", "must be a whole number from 10 to 1000000")]
    [InlineData("-worker-rate-limit 0", "must be a whole number from 1 to 10000000")]
    [InlineData("-gateway-rate-limit x", "must be a whole number from 1 to 10000000")]
    [InlineData("-http-addr localhost:6001", "clashes with -grpc-addr = \"localhost:6001\"")]
    [InlineData("-initial-members 1:pd1:7001,2:pd2:7001,3:pd3:7001", "is reachable only from this machine, but the other nodes dial pd1:7001")]
    [InlineData("-initial-members 1:localhost:7001,2:pd2:7001,3:pd3:7001", "is a loopback address, which nodes on other machines cannot reach")]
    public void Read_InvalidSetting_ReportsTheNameValueAndViolatedRule(string flags, string expected) =>
        TestSettingsReader.Read(flags).Errors.Should().Contain(expected);

    [Theory]
    [InlineData("1\r", "= \"1\\r\": must be a whole number")]
    [InlineData("\u001b[2J1", "= \"\\u001b[2J1\": must be")]
    [InlineData("\ufeff1", "= \"\\ufeff1\": must be")]
    [InlineData("\"1\"", "= \"\\\"1\\\"\": must be")]
    [InlineData("1\u00a0", "= \"1\\u00a0\": must be")]
    public void Read_ValueWithInvisibleCharacters_EscapesTheCharacters(string value, string expected) =>
        TestSettingsReader.Read("-node-id=" + value).Errors.Should().Contain("-node-id " + expected);

    [Fact]
    public void Read_ValuesWithWindowsLineEndings_AreTrimmed()
    {
        var (options, errors) = TestSettingsReader.Read(
            environment: "VECTRON_PD_CLUSTER_ID=7\r VECTRON_PD_INSECURE=true\r VECTRON_PD_DOWN_AFTER=20m\r VECTRON_PD_GRPC_ADDR=localhost:6002\r",
            appSettings: "{\"MaxQueue\": \" 9 \", \"LogLevel\": \"Warn \"}");

        errors.Should().BeEmpty();
        options.Should().BeEquivalentTo(new { ClusterId = 7UL, MaxQueue = 9, LogThreshold = LogThreshold.Warn, GrpcListen = new HostPort("localhost", 6002) });
    }

    [Fact]
    public void Read_PathWithAWindowsLineEnding_ReportsTheControlCharacter() => TestSettingsReader.Read(environment: "VECTRON_PD_DATA_DIR=data\r")
        .Errors.Should().Contain("\"data\\r\": must be a path without control characters");

    [Theory]
    [InlineData("1.5s", 1_500)]
    [InlineData("1h30m", 5_400_000)]
    [InlineData(".5m", 30_000)]
    [InlineData("1m1m", 120_000)]
    [InlineData("2000000us", 2_000)]
    [InlineData("2000000µs", 2_000)]
    [InlineData("3000", 3_000)]
    public void TryParse_ValidDuration_FollowsGoSyntax(string text, long milliseconds)
    {
        GoDuration.TryParse(text, out var duration).Should().BeTrue();
        duration.Should().Be(TimeSpan.FromMilliseconds(milliseconds));
    }

    [Theory]
    [InlineData("1.5")]
    [InlineData("1 s")]
    [InlineData("s")]
    [InlineData(".s")]
    [InlineData("-1s")]
    [InlineData("1S")]
    [InlineData("1s\n")]
    [InlineData("999999999999h")]
    public void TryParse_InvalidDuration_IsRefused(string text) =>
        GoDuration.TryParse(text, out _).Should().BeFalse();

    [Fact]
    public void Read_SeveralInvalidSettings_ReportsAllErrorsTogether()
    {
        var (_, errors) = TestSettingsReader.Read(
            "-node-id 0 -max-queue x", "VECTRON_PD_LOG_LEVEL=loud", "{\"ReplicationFactor\": 4, \"Tpyo\": 1}");

        errors.Should().StartWith("5 settings are wrong:")
            .And.Contain("-node-id = \"0\"")
            .And.Contain("-max-queue = \"x\"")
            .And.Contain("VECTRON_PD_LOG_LEVEL = \"loud\"")
            .And.Contain("PlacementDriver:ReplicationFactor in appsettings.json = \"4\"")
            .And.Contain("PlacementDriver:Tpyo in appsettings.json: there is no such setting");
    }

    [Theory]
    [InlineData("-raft-addr localhost:7009 -advertise-raft-addr localhost:7001")]
    [InlineData("-initial-members 1:localhost:7001,2:localhost:7002,3:localhost:7003")]
    [InlineData("-raft-addr [::1]:7001")]
    [InlineData("-unhealthy-after 1h")]
    [InlineData("-grpc-addr :6001 -advertise-grpc-addr pd1:6001 -insecure=true")]
    [InlineData("-http-addr :8001 -raft-addr pd1:7001 -initial-members 1:pd1:7001 -grpc-addr pd1:6001 -tls-cert c -tls-key k -tls-ca a")]
    public void Read_CompatibleSettings_AreAccepted(string flags) =>
        TestSettingsReader.Read(flags).Errors.Should().BeEmpty();

    // -down-after must be at least as long as -unhealthy-after, but its default of 10 minutes is exempt from that rule.
    [Fact]
    public void Read_UnhealthyAfterLongerThanTheDefaultDownAfter_IsAccepted() =>
        TestSettingsReader.Read("-unhealthy-after 1h").Options.Seed.UnhealthyAfterMs.Should().Be(3_600_000);
}
