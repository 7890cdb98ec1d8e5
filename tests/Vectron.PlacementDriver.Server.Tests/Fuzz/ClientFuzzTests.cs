using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Tests.Fuzz;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Server.Tests.Fuzz;

/// <summary>
/// Sends mutated requests to every unary call. Each must be answered or refused cleanly, never with an internal error,
/// and the state machine must be able to apply whatever is accepted.
/// </summary>
public sealed class ClientFuzzTests(ITestOutputHelper output) : ServiceFixture
{
    // The gRPC library answers unparsable bytes with INTERNAL before our code runs, so the test skips such inputs.
    private static readonly StatusCode[] ServerErrors = [StatusCode.Unknown, StatusCode.Internal, StatusCode.DataLoss];

    private static readonly IMessage[] Corpus =
    [
        new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2", Capabilities = { "search_only" }, CpuCores = 4, Zone = "z" },
        new HeartbeatRequest
        {
            WorkerId = "1", RunningShards = { 1, 2 }, ShardLeaderInfo = { new ShardLeaderInfo { ShardId = 1, LeaderId = 1 } },
            ShardMembership = { new ShardMembershipInfo { ShardId = 1, ConfigChangeId = 3, NodeIds = { 1, 2 } } },
            ShardProgress = { new ShardProgressInfo { ShardId = 1, AppliedIndex = 9, ShardEpoch = 1 } },
        },
        new CreateCollectionRequest { Name = "docs", Dimension = 8, Distance = "cosine" },
        new DeleteCollectionRequest { Name = "docs" },
        new GetCollectionStatusRequest { Name = "docs" },
        new GetWorkerRequest { Collection = "docs", VectorId = "v" },
        new DrainWorkerRequest { WorkerId = "1" },
        new RegisterRerankerRequest { GrpcAddress = "b:1" },
    ];

    [Fact]
    public async Task Calls_WithMutatedBytes_NeverCauseAnInternalError()
    {
        await AddWorkersAsync(2);
        using var channel = GrpcChannel.ForAddress(Server.Grpc);
        var invoker = channel.CreateCallInvoker();
        var methods = PlacementService.Descriptor.Methods.Where(method => !method.IsClientStreaming && !method.IsServerStreaming).ToArray();
        var next = 0;

        var (tried, passed) = new Mutator([.. Corpus.Select(message => message.ToByteArray())], seed: 1).Run<RpcException>(bytes =>
        {
            var method = methods[next++ % methods.Length];
            if (!IsMessage(method.InputType.Parser, bytes))
            {
                return;
            }

            var call = new Method<byte[], byte[]>(MethodType.Unary, PlacementService.Descriptor.FullName, method.Name, RawMarshaller, RawMarshaller);
            try
            {
                _ = invoker.BlockingUnaryCall(call, null, default, bytes);
            }
            catch (RpcException refused) when (ServerErrors.Contains(refused.StatusCode))
            {
                throw new InvalidOperationException($"{method.Name} failed with a server error: {refused.Status}", refused);
            }
        });

        output.WriteLine($"{tried} inputs, {passed} answered or skipped");
        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().NotBeEmpty("the server still serves");
    }

    private static readonly Marshaller<byte[]> RawMarshaller = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    private static bool IsMessage(MessageParser parser, byte[] bytes)
    {
        try
        {
            _ = parser.ParseFrom(bytes);
            return true;
        }
        catch (InvalidProtocolBufferException)
        {
            return false;
        }
    }
}
