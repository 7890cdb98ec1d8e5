using Vectron.PlacementDriver.Testing.History;
using static Vectron.PlacementDriver.Cluster.Tests.History.TestOperations;

namespace Vectron.PlacementDriver.Cluster.Tests.History;

/// <summary>
/// Tests the history models for registrations and settings. Also tests the check that a number, such as an epoch, never
/// decreases.
/// </summary>
public sealed class ModelTests
{
    private static readonly LinearizabilityChecker<string> RegistrationChecker = new(new RegistrationModel());

    public static TheoryData<string, Operation[]> ValidHistories => new()
    {
        { "a second registration keeps the id", [Ok(1, 2, "register", "x", "4"), Ok(3, 4, "register", "y", "4"), Ok(5, 6, "show", "", "4 y joining")] },
        { "a heartbeat makes the worker ready", [Ok(1, 2, "register", "x", "4"), Ok(3, 4, "beat", "", "ok"), Ok(5, 6, "show", "", "4 x ready")] },
        { "a registration with an unknown outcome may assign any id", [Unknown(1, "register", "x"), Ok(3, 4, "show", "", "9 x joining", 2), Ok(5, 6, "register", "x", "9", 2)] },
        { "a heartbeat with an unknown outcome takes effect late", [Ok(1, 2, "register", "x", "4"), Unknown(3, "beat", ""), Ok(5, 6, "show", "", "4 x joining", 2), Ok(7, 8, "show", "", "4 x ready", 2)] },
    };

    public static TheoryData<string, Operation[]> InvalidHistories => new()
    {
        { "a second registration returns a different id", [Ok(1, 2, "register", "x", "4"), Ok(3, 4, "register", "x", "5")] },
        { "a read shows an outdated address", [Ok(1, 2, "register", "x", "4"), Ok(3, 4, "register", "y", "4"), Ok(5, 6, "show", "", "4 x joining")] },
        { "a lost heartbeat", [Ok(1, 2, "register", "x", "4"), Ok(3, 4, "beat", "", "ok"), Ok(5, 6, "show", "", "4 x joining")] },
        { "a lost registration", [Ok(1, 2, "register", "x", "4"), Ok(3, 4, "show", "", "absent")] },
        { "an id that changes between reads", [Unknown(1, "register", "x"), Ok(3, 4, "show", "", "9 x joining", 2), Ok(5, 6, "show", "", "8 x joining", 2)] },
    };

    [Theory]
    [MemberData(nameof(ValidHistories))]
    public void Check_ValidRegistrationHistory_IsLinearizable(string description, Operation[] history) =>
        RegistrationChecker.Check(history).Verdict.Should().Be(Verdict.Linearizable, description);

    [Theory]
    [MemberData(nameof(InvalidHistories))]
    public void Check_InvalidRegistrationHistory_IsAViolation(string description, Operation[] history) =>
        RegistrationChecker.Check(history).Verdict.Should().Be(Verdict.Violated, description);

    [Fact]
    public void Check_SettingHistory_AllowsOnlyReadsOfTheCurrentValue()
    {
        var settingChecker = new LinearizabilityChecker<string>(new RegisterModel());

        settingChecker.Check([Ok(1, 2, "read", "", "5"), Ok(3, 4, "write", "7", "written"), Ok(5, 6, "read", "", "5")]).Verdict.Should().Be(Verdict.Violated);
        settingChecker.Check([Ok(1, 2, "read", "", "5"), Ok(3, 4, "read", "", "6")]).Verdict.Should().Be(Verdict.Violated);
        settingChecker.Check([Ok(1, 2, "read", "", "5"), Unknown(3, "write", "7"), Ok(4, 5, "read", "", "5", 2), Ok(6, 7, "read", "", "7", 2)]).Verdict
            .Should().Be(Verdict.Linearizable);
    }

    [Fact]
    public void MonotonicityCheck_LowerNumberConcurrentWithAHigherOne_IsAllowed() =>
        MonotonicityCheck.FindViolations([Ok(1, 5, "epoch", "", "7"), Ok(2, 9, "epoch", "", "6", 2)]).Should().BeEmpty();

    [Fact]
    public void MonotonicityCheck_LowerNumberAfterAHigherOne_IsReported()
    {
        var (higher, lower) = (Ok(1, 5, "epoch", "", "7"), Ok(6, 9, "epoch", "", "6", 2));

        MonotonicityCheck.FindViolations([lower, higher, Ok(10, 11, "epoch", "", "7")]).Should().Equal((higher, lower));
    }
}
