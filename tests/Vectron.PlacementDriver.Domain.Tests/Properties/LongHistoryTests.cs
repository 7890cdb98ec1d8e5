using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using CsCheck;
using Vectron.PlacementDriver.Domain.Serialization;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Domain.Tests.Properties;

/// <summary>
/// Applies one long, seeded history and hashes every outcome and the state after every 1,000th entry.
/// <c>determinism.sh</c> compares the hash across processes with different time zones, languages and garbage
/// collectors. VECTRON_COMMANDS sets the length, and VECTRON_HASH_FILE names the file that receives the hash.
/// </summary>
public sealed class LongHistoryTests(ITestOutputHelper output)
{
    private const int DefaultCommandCount = 20_000;

    [Fact]
    public void Apply_LongHistoryTwice_GivesTheSameHash()
    {
        var count = int.TryParse(Environment.GetEnvironmentVariable("VECTRON_COMMANDS"), CultureInfo.InvariantCulture, out var configured) ? configured : DefaultCommandCount;
        var hash = Hash(count);
        output.WriteLine($"{count} commands: {hash}");
        if (Environment.GetEnvironmentVariable("VECTRON_HASH_FILE") is { Length: > 0 } file)
        {
            File.WriteAllText(file, hash);
        }
        else
        {
            Hash(count).Should().Be(hash);
        }
    }

    private static string Hash(int count)
    {
        var random = new PCG(1, 2024);
        var machine = new PlacementStateMachine();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var unixMs = 1_000_000L;
        var step = Gen.Select(Gen.Long[-2_000, 20_000], Steps.Any);
        for (var i = 1; i <= count; i++)
        {
            var (passedMs, next) = step.Generate(random, null, out _);
            unixMs += passedMs;
            var key = i % 3 == 0 ? new IdempotencyKey($"key-{i % 500}", new string((char)('a' + (i % 2)), 64)) : null;
            var proposal = new Proposal(new Guid(i, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0), next(machine.Current), key);
            var outcome = machine.Apply(new CommandBatch(unixMs, [proposal]), i)[0];
            hash.AppendData(Encoding.UTF8.GetBytes(outcome.ToString()));
            if (i % 1_000 == 0)
            {
                hash.AppendData(Encoding.ASCII.GetBytes(SnapshotCodec.Hash(machine.Current)));
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
