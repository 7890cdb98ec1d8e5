using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Fuzzing;

/// <summary>The fuzz targets for all input from clients, peers, configuration files and the disk.</summary>
public static class FuzzTargets
{
    private static readonly IMessage[] SampleRequests =
    [
        new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2", Capabilities = { "search_only" }, CpuCores = 4, Zone = "z" },
        new HeartbeatRequest
        {
            WorkerId = "1", RunningShards = { 1, 2 }, CpuUsagePercent = 12.5f, ShardLeaderInfo = { new ShardLeaderInfo { ShardId = 1, LeaderId = 1 } },
            ShardMembership = { new ShardMembershipInfo { ShardId = 1, ConfigChangeId = 3, NodeIds = { 1, 2 } } },
            ShardProgress = { new ShardProgressInfo { ShardId = 1, AppliedIndex = 9, ShardEpoch = 1 } },
            ShardMetrics = { new ShardMetrics { ShardId = 1, VectorCount = 5, QueriesPerSecond = 1.5f } },
        },
        new CreateCollectionRequest { Name = "docs", Dimension = 8, Distance = "cosine" },
        new DeleteCollectionRequest { Name = "docs" },
        new RegisterRerankerRequest { GrpcAddress = "b:1" },
        new RerankerHeartbeatRequest { RerankerId = "1" },
    ];

    private static readonly IMessage[] SamplePeerMessages =
    [
        new VoteRequest { Term = 3, LastIndex = 5, LastTerm = 2 },
        new AppendEntriesRequest
        {
            Term = 3, PrevIndex = 5, PrevTerm = 2, CommitIndex = 4, Sequence = 9,
            Entries = { new LogEntry { Term = 3, Data = ByteString.CopyFromUtf8("a=1") }, new LogEntry { Term = 3, IsConfiguration = true, Data = ByteString.CopyFrom(EncodeSampleMemberList()) } },
        },
        new SnapshotHeader { Term = 3, SnapshotIndex = 5, SnapshotTerm = 2, Length = 100, ConfigurationVersion = 1 },
        new VoteRequest { Term = 3, LastIndex = 5, LastTerm = 2, ConfigurationVersion = 4, Configuration = ByteString.CopyFrom(EncodeSampleMemberList()) },
    ];

    /// <summary>All fuzz targets.</summary>
    public static ImmutableArray<FuzzTarget> All { get; } =
    [
        new("entry", () => StateTargets.ReadGoldenFiles("batch-v1-*"), StateTargets.ReadEntry),
        new("proposals", () => StateTargets.ReadGoldenFiles("proposals-v1*"), StateTargets.ReadProposals),
        new("outcomes", () => StateTargets.ReadGoldenFiles("outcomes-v1*"), StateTargets.ReadOutcomes),
        new("snapshot", () => StateTargets.ReadGoldenFiles("snapshot-v1*"), StateTargets.ReadSnapshot),
        new("backup", () => StateTargets.ReadGoldenFiles("snapshot-v1*"), StateTargets.RestoreBackup),
        new("members", () => [RemoveHeaderLine(EncodeSampleMemberList())], ReadMembers),
        new("snapshot-header", () => [SnapshotFileHeader.Create(7, 2, 100, new string('a', 64)).Encode()], ReadSnapshotHeader),
        new("log-seal", () => [EncodeSampleSeal()], ReadSeal),
        new("log-frame", () => [LogFrameTarget.CreateSeed()], LogFrameTarget.Read),
        new("settings", () => [Encoding.UTF8.GetBytes("""{"PlacementDriver":{"NodeId":"2","InitialMembers":"1:a:1,2:b:2,3:[::1]:3","UnhealthyAfter":"1h30m","GrpcAddr":"localhost:6001","MaxQueue":5}}""")], ReadSettings),
        new("tokens", () => [Encoding.UTF8.GetBytes($"# comment\nworker w1 {new string('a', 64)}\noperator op {new string('0', 64)}\n")], ReadTokens),
        new("requests", () => EncodeWithTypePrefix(SampleRequests), ReadRequest),
        new("peer-messages", () => EncodeWithTypePrefix(SamplePeerMessages), ReadPeerMessage),
    ];

    // The first byte selects the message type.
    private static byte[][] EncodeWithTypePrefix(IMessage[] messages) => [.. messages.Select((message, i) => (byte[])[(byte)i, .. message.ToByteArray()])];

    private static byte[] EncodeSampleMemberList()
    {
        DotNext.IO.IDataTransferObject memberList = new MemberConfiguration(
            [new PeerIdentity(1, Guid.Empty, PeerAddress.Parse("localhost:7001")), new PeerIdentity(2, new Guid(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11]), PeerAddress.Parse("[::1]:7"))]);
        _ = memberList.TryGetMemory(out var bytes);
        return bytes.ToArray();
    }

    private static byte[] RemoveHeaderLine(byte[] file) => file[(Array.IndexOf(file, (byte)'\n') + 1)..];

    private static byte[] EncodeSampleSeal()
    {
        var bytes = new byte[LogSealRecord.Size];
        "VDSEAL01"u8.CopyTo(bytes);
        return bytes;
    }

    // Recomputes the checksum, so that the input reaches the parser. A vote must be whole or absent.
    private static void ReadSeal(byte[] bytes)
    {
        Array.Resize(ref bytes, LogSealRecord.Size);
        _ = LogSealRecord.Decode(bytes);
        var content = bytes.AsSpan(0, LogSealRecord.Size - SHA256.HashSizeInBytes);
        _ = SHA256.HashData(content, bytes.AsSpan(content.Length));
        if (LogSealRecord.Decode(bytes) is { Vote.Length: not (0 or 28) })
        {
            throw new InvalidOperationException("the seal has a part of a vote");
        }
    }

    // Adds a header with a valid checksum, so that the input reaches the parser.
    private static void ReadMembers(byte[] body) => IgnoreExpectedException<DataDirectoryException>(() =>
    {
        var headerLine = $"vectron-members 1 {Convert.ToHexStringLower(SHA256.HashData(body))}\n";
        var memberList = MemberConfiguration.Decode([.. Encoding.ASCII.GetBytes(headerLine), .. body], "the member list");
        _ = MemberConfiguration.Decode(memberList.Bytes.Span, "the member list");
    });

    private static void ReadSnapshotHeader(byte[] bytes) =>
        IgnoreExpectedException<DataDirectoryException>(() => _ = SnapshotFileHeader.Decode(bytes, "the snapshot"));

    private static void ReadSettings(byte[] json)
    {
        IConfigurationSection section;
        try
        {
            using var stream = new MemoryStream(json);
            section = new ConfigurationBuilder().AddJsonStream(stream).Build().GetSection(NodeSettings.Section);
        }
        catch (Exception e) when (e is System.Text.Json.JsonException or FormatException or InvalidOperationException)
        {
            return; // Invalid JSON. For a real file, the configuration library reports this with the file name.
        }

        var errors = new SettingErrors();
        _ = OptionsReader.Read(SettingValues.Merge(new Dictionary<string, string>(), _ => null, section), errors);
        _ = errors.ToString();
    }

    private static void ReadTokens(byte[] text) =>
        IgnoreExpectedException<CredentialException>(
            () => _ = TokenList.Parse("tokens", Encoding.UTF8.GetString(text).Split('\n')));

    private static void ReadRequest(byte[] bytes)
    {
        if (bytes.Length == 0)
        {
            return;
        }

        Command? command = null;
        IgnoreInvalidMessage(() => command = (bytes[0] % SampleRequests.Length) switch
        {
            0 => WorkerRequests.ToCommand(RegisterWorkerRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1)),
            1 => WorkerRequests.ToCommand(HeartbeatRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1)),
            2 => CollectionRequests.ToCommand(CreateCollectionRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1)),
            3 => CollectionRequests.ToCommand(DeleteCollectionRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1)),
            4 => RerankerRequests.ToCommand(RegisterRerankerRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1)),
            _ => RerankerRequests.ToCommand(RerankerHeartbeatRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1)),
        });
        if (command is not null)
        {
            StateTargets.RoundTripAndApply(command);
        }
    }

    private static void ReadPeerMessage(byte[] bytes)
    {
        if (bytes.Length > 0)
        {
            IgnoreInvalidMessage(() =>
            {
                switch (bytes[0] % SamplePeerMessages.Length)
                {
                    case 0 or 3:
                        PeerRequestValidator.Validate(VoteRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1));
                        break;
                    case 1:
                        PeerRequestValidator.Validate(AppendEntriesRequest.Parser.ParseFrom(bytes, 1, bytes.Length - 1));
                        break;
                    default:
                        PeerRequestValidator.Validate(SnapshotHeader.Parser.ParseFrom(bytes, 1, bytes.Length - 1), 1 << 20);
                        break;
                }
            });
        }
    }

    private static void IgnoreInvalidMessage(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or RpcException { StatusCode: StatusCode.InvalidArgument })
        {
            // The transport refuses unparsable messages, and validation refuses invalid ones.
        }
    }

    private static void IgnoreExpectedException<TException>(Action read)
        where TException : Exception
    {
        try
        {
            read();
        }
        catch (TException)
        {
            // This is the expected way to refuse bad input.
        }
    }
}
