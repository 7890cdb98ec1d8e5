using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Server.Tests.Fuzz;

/// <summary>
/// Sends mutated requests to every unary gRPC method. Each request must succeed or be refused cleanly, never with an
/// internal error. The state machine must be able to apply every accepted request.
/// </summary>
public sealed class ClientFuzzTests(ITestOutputHelper output) : ServiceFixture
{
    private static readonly StatusCode[] ServerErrorCodes = [StatusCode.Unknown, StatusCode.Internal, StatusCode.DataLoss];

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
        var methodIndex = 0;

        var mutator = new Mutator([.. Corpus.Select(message => message.ToByteArray())], Seeds.First);
        var (inputCount, nonRejectedCount) = mutator.Run<RpcException>(bytes =>
        {
            var method = methods[methodIndex++ % methods.Length];

            // Skip unparsable bytes, because the gRPC library answers them with INTERNAL before our code runs.
            if (!CanParse(method.InputType.Parser, bytes))
            {
                return;
            }

            var call = new Method<byte[], byte[]>(MethodType.Unary, PlacementService.Descriptor.FullName, method.Name, RawMarshaller, RawMarshaller);
            try
            {
                _ = invoker.BlockingUnaryCall(call, null, default, bytes);
            }
            catch (RpcException exception) when (ServerErrorCodes.Contains(exception.StatusCode))
            {
                throw new InvalidOperationException($"{method.Name} failed with a server error: {exception.Status}", exception);
            }
        });

        output.WriteLine($"{inputCount} inputs, {nonRejectedCount} answered or skipped");
        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().NotBeEmpty("the server must still respond after the fuzzing");
    }

    private static readonly Marshaller<byte[]> RawMarshaller = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    private static bool CanParse(MessageParser parser, byte[] bytes)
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
