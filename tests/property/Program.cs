return await TestProgram.RunAsync(args, Drcm.Property.Tests.SelfRegisteredExtensions.AddSelfRegisteredExtensions);
