using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using CsCheck;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>
/// Applies a long random log, generated from a fixed seed, and computes one hash of the results. The hash covers every
/// outcome. It also covers the state after every 1,000th entry. <c>determinism.sh</c> compares the hash across
/// processes with different time zones, languages and garbage collectors. VECTRON_COMMANDS sets the number of commands.
/// If VECTRON_HASH_FILE is set, the hash is written to that file.
/// </summary>
public sealed class LongHistoryTests(ITestOutputHelper output)
{
    private const int DefaultCommandCount = 20_000;

    [Fact]
    [Trait("Category", "Long")]
    public void Apply_LongHistoryTwice_GivesTheSameHash()
    {
        var count = int.TryParse(Environment.GetEnvironmentVariable("VECTRON_COMMANDS"), CultureInfo.InvariantCulture, out var configuredCount) ? configuredCount : DefaultCommandCount;
        var hash = HashHistory(count);
        output.WriteLine($"{count} commands: {hash}");
        if (Environment.GetEnvironmentVariable("VECTRON_HASH_FILE") is { Length: > 0 } file)
        {
            File.WriteAllText(file, hash);
        }
        else
        {
            HashHistory(count).Should().Be(hash);
        }
    }

    private static string HashHistory(int count)
    {
        var random = new PCG(1, 2024);
        var machine = new PlacementStateMachine();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var unixMs = 1_000_000L;
        var stepGenerator = Gen.Select(Gen.Long[-2_000, 20_000], Steps.Any);
        for (var i = 1; i <= count; i++)
        {
            var (elapsedMs, nextStep) = stepGenerator.Generate(random, null, out _);
            unixMs += elapsedMs;
            var key = i % 3 == 0 ? new IdempotencyKey($"key-{i % 500}", new string((char)('a' + (i % 2)), 64)) : null;
            var proposal = new Proposal(new Guid(i, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0), nextStep(machine.Current), key);
            var outcome = machine.Apply(new CommandBatch(unixMs, [proposal]), i)[0];
            hash.AppendData(Encoding.UTF8.GetBytes(outcome.ToString()));
            if (i % 1_000 == 0)
            {
                hash.AppendData(Encoding.ASCII.GetBytes(SnapshotCodec.ComputeHash(machine.Current)));
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
