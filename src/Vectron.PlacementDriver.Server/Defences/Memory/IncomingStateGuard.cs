using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Offline;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Takeover;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>
/// Refuses a restore or an import that a member lacks the memory to hold. Once it is in the log, it would end that
/// member at every start.
/// </summary>
internal sealed class IncomingStateGuard(MemberMonitor members, DeadlineTokens deadlines)
{
    // An upload is in the state and in the log's buffers, and its parts are joined at the end.
    private const int CopiesOfUpload = 4;

    // Reading a line takes several times its size.
    private const int LongestLinesPerHeap = 16;

    // Far above any real count, and low enough that no estimate overflows.
    private const ulong MaxCount = 1UL << 40;

    // Counting a large backup can outlast a call, whose retry then finds the result here.
    private readonly ConditionalWeakTable<IncomingBackup, Lazy<Task<StateCounts>>> countsOfUploads = [];

    /// <summary>Checks the size that a caller has announced for a backup or an import, if any.</summary>
    /// <param name="subject">What the refusal calls it: "backup" or "import".</param>
    /// <param name="size">The announced size.</param>
    /// <param name="state">The cluster's state.</param>
    /// <param name="call">The call.</param>
    public async Task CheckAnnouncedAsync(
        string subject, StateSize? size, PlacementSnapshot state, ServerCallContext call)
    {
        if (size is not null && await FindUseAsync(state, call) is { } use)
        {
            ThrowUnlessHeld(subject, ToCounts(size), use);
        }
    }

    /// <summary>Checks that the members can hold the compressed parts of a backup, with one more.</summary>
    public async Task CheckPartAsync(AddRestorePart part, PlacementSnapshot state, ServerCallContext call)
    {
        if (state.IncomingBackup is not { } upload || upload.Id != part.RestoreId)
        {
            return;
        }

        var uploadBytes = upload.TotalBytes + part.Data.Length;
        if (await FindUseAsync(state, call) is { } use && CopiesOfUpload * uploadBytes > use.LimitBytes)
        {
            var subject = $"the backup, of which {ByteSize.Format(uploadBytes)} have arrived compressed,";
            throw Refuse(use, subject, CopiesOfUpload * uploadBytes);
        }
    }

    /// <summary>Counts the records of an uploaded backup without loading them, and checks their size.</summary>
    public async Task CheckUploadAsync(FinishRestore finish, PlacementSnapshot state, ServerCallContext call)
    {
        // Apply rejects any other command before it reads the backup.
        if (state.IncomingBackup is not { } upload
            || (upload.Id, upload.Parts.Length) != (finish.RestoreId, finish.Parts)
            || await FindUseAsync(state, call) is not { } use)
        {
            return;
        }

        var counting = countsOfUploads.GetValue(upload, key => new(() => Task.Run(() => Count(key, use.LimitBytes))));
        try
        {
            ThrowUnlessHeld("backup", await counting.Value.WaitAsync(deadlines.GetToken(call)), use);
        }
        catch (InvalidDataException damage)
        {
            throw RpcStatus.FailedPrecondition($"the backup cannot be restored: {damage.Message}");
        }
    }

    /// <summary>Checks a part of an import together with the earlier parts.</summary>
    public async Task CheckImportAsync(ImportCluster part, PlacementSnapshot state, ServerCallContext call)
    {
        // A part that is repeated or out of order adds nothing.
        var isDue = part.Part == 0 || (state.Freeze?.Import is { } import && import.NextPart == part.Part);
        if (!isDue || await FindUseAsync(state, call) is not { } use)
        {
            return;
        }

        // The first part replaces whatever an interrupted import has left.
        var earlier = part.Part == 0 ? PlacementSnapshot.Empty : state;
        (string Name, long Shards, int Factor)[] collections =
        [
            .. earlier.Collections.Values
                .Select(each => (each.Name, each.Routes.ShardIds.Length, each.ReplicationFactor)),
            .. part.Collections.Select(each => (each.Name, each.Shards.Length, each.ReplicationFactor)),
        ];
        var counts = new StateCounts
        {
            Workers = earlier.Workers.Count + part.Workers.Length,
            SearchOnlyWorkers = earlier.SearchOnlyWorkerIds.Count + part.Workers.Count(worker => worker.SearchOnly),
            Collections = collections.Length,
            Shards = collections.Sum(each => each.Shards),
            Replicas = collections.Sum(each => each.Shards * each.Factor),
            NameBytes = collections.Sum(each => each.Shards * each.Factor * Encoding.UTF8.GetByteCount(each.Name)),
            AddressBytes = earlier.Workers.Values.Sum(worker => worker.RaftAddress.Length)
                + part.Workers.Sum(worker => worker.RaftAddress.Length),
        };
        ThrowUnlessHeld(part.Part + 1 == part.Parts ? "import" : "import so far", counts, use);
    }

    private static StateCounts ToCounts(StateSize size) => new()
    {
        Workers = size.Workers,
        SearchOnlyWorkers = Math.Min(size.SearchOnlyWorkers, ushort.MaxValue),
        Collections = size.Collections,
        Shards = size.Shards,
        Replicas = (long)Math.Min(size.Replicas, MaxCount),
        NameBytes = (long)Math.Min(size.NameBytes, MaxCount),
        AddressBytes = (long)Math.Min(size.AddressBytes, MaxCount),
        FormerHosts = (long)Math.Min(size.FormerHosts, MaxCount),
        OtherBytes = (long)Math.Min(size.OtherBytes, MaxCount),
    };

    private static StateCounts Count(IncomingBackup upload, long heapBytes)
    {
        using var parts = upload.Parts.Select(part => ImmutableCollectionsMarshal.AsArray(part)!).GetEnumerator();
        using var compressed = new ConcatenatedStream(parts);
        using var lines = new GZipStream(compressed, CompressionMode.Decompress);
        var maxLineBytes = (int)Math.Min(FileSizeLimit.MaxBackupLineBytes, heapBytes / LongestLinesPerHeap);
        var reader = new BackupLineReader(lines, "the file") { MaxLineBytes = maxLineBytes };
        var counts = default(StateCounts);
        reader.Read(content =>
        {
            counts = counts.WithLine(content);
            return reader.Bytes <= RestoreRule.MaxDecompressedBytes;
        });
        return counts;
    }

    private static void ThrowUnlessHeld(string subject, StateCounts counts, MemoryUse use)
    {
        var neededBytes = MemoryEstimate.OfIncoming(counts);
        if (!use.CanHold(neededBytes))
        {
            var content = $"{Plural.Of(counts.Workers, "worker")} and {Plural.Of(counts.Shards, "shard")}";
            throw Refuse(use, $"the {subject}, with {content},", neededBytes);
        }
    }

    private static RpcException Refuse(MemoryUse use, string subject, long neededBytes) =>
        new(new Status(StatusCode.ResourceExhausted, use.DescribeTooLarge(subject, neededBytes)));

    private async Task<MemoryUse?> FindUseAsync(PlacementSnapshot state, ServerCallContext call) =>
        MemoryUse.Find(state, await members.GetCompleteReportsAsync(CallDeadline.Of(call), deadlines.GetToken(call)));
}
