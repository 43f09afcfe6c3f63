// @module-tag exhaustive
import { exchangesWith } from '../fixtures/interop/exchange.ts'
import { throughProtobufjs } from '../fixtures/interop/protobufjs.ts'

exchangesWith('protobufjs', throughProtobufjs)
