using System.Collections.Immutable;
using System.IO.Compression;
using System.Security.Cryptography;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>Helpers that send a backup to a cluster under test.</summary>
internal static class RestoreSteps
{
    /// <summary>The identity of the new cluster.</summary>
    public static ClusterIdentity NewIdentity { get; } = new(8, new string('8', 32));

    /// <summary>Creates and initializes a new cluster.</summary>
    public static TestCluster CreateCluster(int featureLevel = FeatureLevels.Newest)
    {
        var cluster = new TestCluster(featureLevel);
        cluster.Apply(new InitializeCluster(NewIdentity, ClusterSettings.Default)).IsAccepted.Should().BeTrue();
        return cluster;
    }

    /// <summary>Serializes a state as a backup, compresses it and splits it into parts.</summary>
    public static ImmutableArray<ImmutableArray<byte>> SplitIntoParts(PlacementSnapshot backup, int partBytes = 1_000) =>
        SplitIntoParts(Serialize(backup), partBytes);

    /// <summary>Compresses a file and splits it into parts.</summary>
    public static ImmutableArray<ImmutableArray<byte>> SplitIntoParts(byte[] file, int partBytes = 1_000)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal, leaveOpen: true))
        {
            gzip.Write(file);
        }

        return [.. compressed.ToArray().Chunk(partBytes).Select(part => part.ToImmutableArray())];
    }

    public static byte[] Serialize(PlacementSnapshot state)
    {
        using var file = new MemoryStream();
        SnapshotCodec.Write(state, file);
        return file.ToArray();
    }

    public static string ComputeSha256(ImmutableArray<ImmutableArray<byte>> parts) =>
        Convert.ToHexStringLower(SHA256.HashData([.. parts.SelectMany(part => part)]));

    /// <summary>Begins a restore and sends all parts.</summary>
    public static ulong SendBackupParts(this TestCluster cluster, ImmutableArray<ImmutableArray<byte>> parts)
    {
        var beginOutcome = cluster.Apply(new BeginRestore("tape 7"));
        beginOutcome.IsAccepted.Should().BeTrue(beginOutcome.Message);
        for (var number = 0; number < parts.Length; number++)
        {
            cluster.Apply(new AddRestorePart(beginOutcome.Id, number, parts[number])).Message.Should().BeEmpty();
        }

        return beginOutcome.Id;
    }

    /// <summary>Runs a complete restore.</summary>
    public static CommandOutcome Restore(this TestCluster cluster, PlacementSnapshot backup)
    {
        var parts = SplitIntoParts(backup);
        return cluster.Apply(new FinishRestore(cluster.SendBackupParts(parts), parts.Length, ComputeSha256(parts)));
    }
}
