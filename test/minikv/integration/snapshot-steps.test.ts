/** Our code and the checks agree at each checkpoint of steps 7a and 7b. */
import { testCheckpoints } from './checkpoints.ts'

testCheckpoints('7a', '7b')
