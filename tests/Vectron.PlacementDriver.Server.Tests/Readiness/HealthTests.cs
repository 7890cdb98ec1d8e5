using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Readiness;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.StateMachine.Serialization;
using HealthService = Grpc.Health.V1.Health;
using ServingStatus = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;

namespace Vectron.PlacementDriver.Server.Tests.Readiness;

public sealed class HealthTests : ServiceFixture, IDisposable
{
    private readonly HttpClient http = new();

    public void Dispose() => http.Dispose();

    [Fact]
    public async Task ServingNode_ReportsReadyOverHttpAndGrpc()
    {
        (await GetReadinessAsync()).Should().Be((HttpStatusCode.OK, "ready\n"));
        (await GetGrpcHealthAsync("")).Should().Be(ServingStatus.Serving);
        (await GetGrpcHealthAsync("vectron.placementdriver.v1.PlacementService")).Should().Be(ServingStatus.Serving);
    }

    [Theory]
    [InlineData("/healthz")]
    [InlineData("/readyz")]
    [InlineData("/ui/")]
    public async Task HeadRequest_ReturnsOkWithoutABody(string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, new Uri(Server.Http, path));
        using var response = await http.SendAsync(request);

        response.StatusCode.Should().Be(HttpStatusCode.OK);
        (await response.Content.ReadAsByteArrayAsync()).Should().BeEmpty();
    }

    [Fact]
    public async Task WaitingNode_IsNotReadyAndGivesTheReason()
    {
        Replication.UpdateStatus(status => status with { WaitingFor = "waits for nodes 2 and 3" });

        (await GetReadinessAsync()).Should().Be((HttpStatusCode.ServiceUnavailable, "waits for nodes 2 and 3\n"));
        (await GetGrpcHealthAsync("")).Should().Be(ServingStatus.NotServing);
    }

    [Fact]
    public async Task NodeWithoutALeader_IsAliveButNotReady()
    {
        Replication.UpdateStatus(status => status with { Role = RaftRole.Candidate, LeaderNodeId = 0 });

        (await GetReadinessAsync()).Should().Be((HttpStatusCode.ServiceUnavailable, "no leader is known\n"));
        (await http.GetAsync(new Uri(Server.Http, "/healthz"))).StatusCode.Should().Be(HttpStatusCode.OK);
    }

    [Fact]
    public async Task NodeWhoseReadsFail_IsNotReady()
    {
        Replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "a majority cannot be reached"));

        (await GetReadinessAsync()).Should().Be((HttpStatusCode.ServiceUnavailable, "a majority cannot be reached\n"));
        (await GetGrpcHealthAsync("vectron.placementdriver.v1.PlacementService")).Should().Be(ServingStatus.NotServing);
    }

    [Fact]
    public async Task Readyz_SharesASuccessfulReadForATenthOfASecond()
    {
        (await GetReadinessAsync()).Status.Should().Be(HttpStatusCode.OK);
        Replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "a majority cannot be reached"));

        Time.Advance(TimeSpan.FromMilliseconds(99));
        (await GetReadinessAsync()).Status.Should().Be(HttpStatusCode.OK);
        Time.Advance(TimeSpan.FromMilliseconds(1));
        (await GetReadinessAsync()).Status.Should().Be(HttpStatusCode.ServiceUnavailable);
        (await GetReadinessAsync()).Status.Should().Be(HttpStatusCode.ServiceUnavailable);
    }

    [Fact]
    public async Task DebugState_ShowsTheRoleAndProgressOfTheNode()
    {
        var state = await http.GetFromJsonAsync<JsonElement>(new Uri(Server.Http, "/debug/state"));

        state.GetProperty("nodeId").GetUInt64().Should().Be(1);
        state.GetProperty("role").GetString().Should().Be("leader");
        state.GetProperty("term").GetInt64().Should().Be(1);
        state.GetProperty("leaderNodeId").GetUInt64().Should().Be(1);
        state.GetProperty("stateIndex").GetInt64().Should().Be(Replication.Current.AppliedIndex);
        state.GetProperty("revision").GetInt64().Should().Be(Replication.Current.Revision);
        state.GetProperty("clockUnixMs").GetInt64().Should().Be(StartTime.ToUnixTimeMilliseconds());
        state.GetProperty("stateHash").GetString().Should().Be(StateHash.Of(Replication.Current).Hash);
    }

    [Fact]
    public async Task HealthCheckCommand_PrintsTheReadinessResponse()
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        string[] args = ["healthcheck", "-http-addr", Server.Http.Authority];

        (await EntryPoint.RunAsync(args, output, Stream.Null, error)).Should().Be(ServerExitCode.Ok);
        Replication.UpdateStatus(status => status with { LeaderNodeId = 0 });
        (await EntryPoint.RunAsync(args, output, Stream.Null, error)).Should().Be(ServerExitCode.Unexpected);

        (output.ToString(), error.ToString()).Should().Be(("ready\n", "no leader is known\n"));
    }

    [Theory]
    [InlineData("/readyz?node=node-1.test:6001", HttpStatusCode.OK)]
    [InlineData("/healthz?stale-routes&node=NODE-1.test%3A6001", HttpStatusCode.OK)]
    [InlineData("/readyz?node=node-2.test:6001", HttpStatusCode.ServiceUnavailable)]
    [InlineData("/readyz?node=node-1.test:6002", HttpStatusCode.ServiceUnavailable)]
    [InlineData("/readyz?node=", HttpStatusCode.ServiceUnavailable)]
    [InlineData("/healthz?node=node-2.test:6001", HttpStatusCode.ServiceUnavailable)]
    public async Task Check_ThatNamesANode_PassesOnlyAtThatNode(string path, HttpStatusCode expected)
    {
        using var response = await http.GetAsync(new Uri(Server.Http, path));

        response.StatusCode.Should().Be(expected);
    }

    [Theory]
    [InlineData("[fd00::1]:6001", false)]
    [InlineData("fd00::1:6001", false)]
    [InlineData("fd00::2:6001", true)]
    public void Check_MayNameAnIPv6Address_WithoutBrackets(string named, bool isOther) =>
        IntendedNode.IsOther(named, new("fd00::1", 6001)).Should().Be(isOther);

    [Theory]
    [InlineData("-grpc-addr node-1.test:6001", true)]
    [InlineData("-grpc-addr :6001 -advertise-grpc-addr Node-1.test:6001", true)]
    [InlineData("-grpc-addr 0.0.0.0:6002", true)]
    [InlineData("-grpc-addr node-1.test:6002", false)]
    [InlineData("-grpc-addr node-1.test:6001 -advertise-grpc-addr node-2.test:6001", false)]
    public async Task HealthCheckCommand_WithAnotherNodesSettings_Fails(string flags, bool passes)
    {
        using var text = new StringWriter { NewLine = "\n" };
        string[] args = ["healthcheck", "-http-addr", Server.Http.Authority, .. flags.Split(' ')];

        var exitCode = await EntryPoint.RunAsync(args, text, Stream.Null, text);

        exitCode.Should().Be(passes ? ServerExitCode.Ok : ServerExitCode.Unexpected);
        text.ToString().Should().StartWith(passes ? "ready" : "not ready: another node");
    }

    private async Task<(HttpStatusCode Status, string Text)> GetReadinessAsync()
    {
        using var response = await http.GetAsync(new Uri(Server.Http, "/readyz"));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task<ServingStatus> GetGrpcHealthAsync(string service)
    {
        using var channel = GrpcChannel.ForAddress(Server.Grpc);
        return (await new HealthService.HealthClient(channel).CheckAsync(new HealthCheckRequest { Service = service })).Status;
    }
}
